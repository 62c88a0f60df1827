// Measures the processor time of everything that a user of the command line waits for, and prints a table in Markdown.
// With several binaries, the table also says how many times as fast as the first one each other is. Needs Linux.
//
//   node scripts/waits/main.js [--only WAIT,...] [--size small|large] LABKIT...

import { parseArgs } from "node:util";
import { book, draft, lint } from "./author.js";
import { Computer } from "./computer.js";
import { bookServe, classServe, preview } from "./servers.js";
import { overview, program, work } from "./student.js";
import { table } from "./table.js";

/** @typedef {"small" | "large"} Size */
/** @typedef {{ wait: string, input: string, seconds: number }} Measurement */
/** @typedef {(computer: Computer, size: Size) => AsyncGenerator<Measurement>} Benchmark */

/** @type {Record<string, Benchmark>} */
const BENCHMARKS = {
  overview,
  work,
  program,
  lint,
  book,
  draft,
  "book-serve": bookServe,
  "class-serve": classServe,
  preview,
};

/** @type {Size[]} */
const SIZES = ["small", "large"];

/**
 * Runs a benchmark on a computer with empty caches. A failure costs only the remaining figures of this run.
 * @param {string} name @param {Size} size @param {string} binary
 */
async function measure(name, size, binary) {
  /** @type {Measurement[]} */
  const measurements = [];
  console.error(`${name}, ${size}: ${binary}`);
  const computer = new Computer(binary);
  try {
    for await (const measurement of BENCHMARKS[name](computer, size)) measurements.push(measurement);
  } catch (error) {
    console.error(error);
    process.exitCode = 1;
  } finally {
    await computer.remove();
  }
  return measurements;
}

const { values, positionals: binaries } = parseArgs({
  options: { only: { type: "string" }, size: { type: "string" } },
  allowPositionals: true,
});
const names = values.only?.split(",") ?? Object.keys(BENCHMARKS);
const sizes = SIZES.filter((size) => size === (values.size ?? size));
if (binaries.length === 0 || sizes.length === 0 || !names.every((name) => Object.hasOwn(BENCHMARKS, name))) {
  console.error("usage: scripts/bench waits [--only WAIT,...] [--size small|large] [LABKIT...]");
  console.error(`WAIT is one of: ${Object.keys(BENCHMARKS).join(", ")}`);
  process.exit(2);
}

// Ctrl-C ends the command that is running, but not a lab's daemon. The run that fails because of it cleans up.
let isInterrupted = false;
process.on("SIGINT", () => (isInterrupted = true));

const columns = binaries.map((binary) => ({ binary, measurements: /** @type {Measurement[]} */ ([]) }));
// The binaries take turns, so that a change of the machine's load affects all of them.
for (const name of names) {
  for (const size of sizes) {
    for (const { binary, measurements } of columns) {
      if (!isInterrupted) measurements.push(...(await measure(name, size, binary)));
    }
  }
}
console.log(table(columns));
