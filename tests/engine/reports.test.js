// The module grades like the native program, and reports a panic. `just test-engine` runs these tests.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { instantiate } from "../../book/theme/engine/wasi.js";
import { chosen } from "../browser/site.js";

const target = process.env.CARGO_TARGET_DIR ?? "target";
const labkit = process.env.LABKIT ?? `${target}/debug/labkit`;
const seeds = Number(process.env.LABKIT_SEEDS ?? 3);
/** Each run of a program's trial boots a cluster, so right and wrong programs get more seeds only on request. */
const seedsOfOthers = Number(process.env.LABKIT_SEEDS ?? 1);
const module = await WebAssembly.compile(gunzipSync(fs.readFileSync(`${target}/engine.wasm.gz`)));

/** @param {string} name */
const inCourse = (name) => path.relative("labs", name);

/**
 * Returns a lab in the format of the book, but with its solution.
 * @param {string} folder
 */
function pack(folder) {
  const names = fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => path.join(folder, name));
  const files = names.filter((name) => fs.statSync(name).isFile());
  return JSON.stringify({
    folder: inCourse(folder),
    files: Object.fromEntries(files.map((name) => [inCourse(name), fs.readFileSync(name, "base64")])),
  });
}

/**
 * Returns the folders of a lab's right and wrong submissions, if the lab has a program.
 * @param {string} folder
 */
function otherSubmissions(folder) {
  if (!parse(fs.readFileSync(`${folder}/lab.yaml`, "utf8"), { maxAliasCount: -1 }).cluster?.programs) return [];
  const files = fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  const submissions = files.filter((file) => /^(right|wrong)\/[^/]+\/submission\.yaml$/.test(file));
  return submissions.map((file) => `${folder}/${path.dirname(file)}`);
}

/**
 * Returns the report of the native program, and the processor time in seconds.
 * @param {string} folder
 * @param {number} seed
 * @param {string} home
 * @param {string} [submission] By default, the solution.
 */
function gradeNatively(folder, seed, home, submission) {
  const choice = submission ? ["--submission", submission] : ["--solution"];
  const command = [labkit, "run", folder, ...choice, "--seed", String(seed), "--format", "json"];
  const env = { PATH: process.env.PATH, HOME: home, TIMEFORMAT: "%U %S" };
  const run = spawnSync("bash", ["-c", 'time "$@"', "-", ...command], { env, encoding: "utf8", maxBuffer: 1 << 28 });
  assert.equal(run.status, submission?.startsWith(`${folder}/wrong/`) ? 1 : 0, run.stderr);
  const [user, system] = run.stderr.trim().split(/\s/).slice(-2).map(Number);
  return { report: run.stdout.trimEnd(), seconds: user + system };
}

/**
 * @param {string} folder
 * @param {number} seed
 * @param {string} [submission]
 */
async function gradeInModule(folder, seed, submission) {
  /** @type {string[]} */
  const lines = [];
  const [files, before] = [pack(folder), process.cpuUsage()];
  const engine = await instantiate(module, (line) => lines.push(line));
  engine.call("grade_solution", submission ? [files, inCourse(submission)] : [files], seed);
  const { user, system } = process.cpuUsage(before);
  return { report: lines.join("\n"), seconds: (user + system) / 1e6 };
}

test("a panic is reported with its message", async () => {
  const engine = await instantiate(module, () => {});
  assert.throws(() => engine.call("grade_solution", ["{}"], 1), /panicked at .*\n.*missing field `folder`/);
});

test("the reports of the solutions, and of right and wrong programs, equal the native ones", async (context) => {
  const home = fs.mkdtempSync(path.join(os.tmpdir(), "labkit-"));
  context.after(() => fs.rmSync(home, { recursive: true }));
  const files = fs.readdirSync("labs", { recursive: true, encoding: "utf8" });
  const folders = files
    .filter((file) => /^session.*\/lab\.yaml$/.test(file))
    .map((file) => `labs/${path.dirname(file)}`);
  assert.ok(folders.length > 0);
  const seconds = { native: 0, module: 0 };
  const cases = chosen(folders.sort()).flatMap((folder) =>
    [undefined, ...otherSubmissions(folder)].map((submission) => ({ folder, submission })),
  );
  for (const { folder, submission } of cases) {
    await context.test(submission ?? folder, async () => {
      for (let seed = 1; seed <= (submission ? seedsOfOthers : seeds); seed++) {
        const native = gradeNatively(folder, seed, home, submission);
        const own = await gradeInModule(folder, seed, submission);
        seconds.native += native.seconds;
        seconds.module += own.seconds;
        const [expected, actual] = [native.report.split("\n"), own.report.split("\n")];
        const line = expected.findIndex((text, index) => text !== actual[index]);
        assert.equal(actual[line], expected[line], `seed ${seed}, line ${line + 1}`);
        assert.equal(actual.length, expected.length);
      }
    });
  }
  context.diagnostic(
    `grading took ${seconds.module.toFixed(1)} s of processor time; natively ${seconds.native.toFixed(1)} s`,
  );
});
