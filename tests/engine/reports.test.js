// The module grades like the native program, and reports a panic. `just test-engine` runs these tests.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { instantiate } from "../../book/theme/engine/wasi.js";
import { chosen } from "../browser/site.js";

const target = process.env.CARGO_TARGET_DIR ?? "target";
const labkit = process.env.LABKIT ?? `${target}/debug/labkit`;
const seeds = Number(process.env.LABKIT_SEEDS ?? 3);
const module = await WebAssembly.compile(gunzipSync(fs.readFileSync(`${target}/engine.wasm.gz`)));

/**
 * Returns a lab in the format of the book, but with its solution.
 * @param {string} folder
 */
function pack(folder) {
  const names = fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => path.join(folder, name));
  const files = names.filter((name) => fs.statSync(name).isFile());
  return JSON.stringify({
    folder,
    files: Object.fromEntries(files.map((name) => [name, fs.readFileSync(name, "base64")])),
  });
}

/**
 * Returns the report of the native program, and the processor time in seconds.
 * @param {string} folder
 * @param {number} seed
 * @param {string} home
 */
function gradeNatively(folder, seed, home) {
  const command = [labkit, "run", folder, "--solution", "--seed", String(seed), "--format", "json"];
  const env = { PATH: process.env.PATH, HOME: home, TIMEFORMAT: "%U %S" };
  const run = spawnSync("bash", ["-c", 'time "$@"', "-", ...command], { env, encoding: "utf8", maxBuffer: 1 << 28 });
  assert.equal(run.status, 0, run.stderr);
  const [user, system] = run.stderr.trim().split(/\s/).slice(-2).map(Number);
  return { report: run.stdout.trimEnd(), seconds: user + system };
}

/**
 * @param {string} folder
 * @param {number} seed
 */
async function gradeInModule(folder, seed) {
  /** @type {string[]} */
  const lines = [];
  const [files, before] = [pack(folder), process.cpuUsage()];
  const engine = await instantiate(module, (line) => lines.push(line));
  engine.call("grade_solution", [files], seed);
  const { user, system } = process.cpuUsage(before);
  return { report: lines.join("\n"), seconds: (user + system) / 1e6 };
}

test("a panic is reported with its message", async () => {
  const engine = await instantiate(module, () => {});
  assert.throws(() => engine.call("grade_solution", ["{}"], 1), /panicked at .*\n.*missing field `folder`/);
});

test("the reports of the solutions equal the native ones", async (context) => {
  const home = fs.mkdtempSync(path.join(os.tmpdir(), "labkit-"));
  context.after(() => fs.rmSync(home, { recursive: true }));
  const files = fs.readdirSync("labs", { recursive: true, encoding: "utf8" });
  const folders = files
    .filter((file) => /^session.*\/lab\.yaml$/.test(file))
    .map((file) => `labs/${path.dirname(file)}`);
  assert.ok(folders.length > 0);
  const seconds = { native: 0, module: 0 };
  for (const folder of chosen(folders.sort())) {
    await context.test(folder, async () => {
      for (let seed = 1; seed <= seeds; seed++) {
        const [native, own] = [gradeNatively(folder, seed, home), await gradeInModule(folder, seed)];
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
