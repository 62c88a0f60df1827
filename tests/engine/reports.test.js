// The engine grades in WebAssembly exactly as it does natively, and the module reports a panic.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { instantiate } from "../../book/theme/engine/wasi.js";
import { isThorough, sampleOf } from "../browser/depth.js";
import { ENGINE, GRADER, LABS, labkit } from "../browser/site.js";

/** @typedef {{ course: string, lab: string, submission: string, seed: number }} Job See engine/web/examples/grader.rs. */

const grader = GRADER && (await WebAssembly.compile(fs.readFileSync(GRADER)));
const home = fs.mkdtempSync(path.join(os.tmpdir(), "labkit-"));
after(() => fs.rmSync(home, { recursive: true }));

/** Returns the bytes of a lab's files, by their path in the course. @param {Job} job */
function readFiles({ course, lab }) {
  const folder = path.join(course, lab);
  const names = fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => path.join(folder, name));
  const files = names.filter((name) => fs.statSync(name).isFile());
  return Object.fromEntries(files.map((name) => [path.relative(course, name), [...fs.readFileSync(name)]]));
}

/**
 * Returns the names of a lab's right and wrong submissions, if the lab has a program.
 * @param {string} folder
 */
function otherSubmissions(folder) {
  if (!parse(fs.readFileSync(`${folder}/lab.yaml`, "utf8"), { maxAliasCount: -1 }).cluster?.programs) return [];
  const files = fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  const submissions = files.filter((file) => /^(right|wrong)\/[^/]+\/submission\.yaml$/.test(file));
  return submissions.map((file) => path.dirname(file));
}

/** Returns the lines of the report. @param {Job} job */
function gradeNatively({ course, lab, submission, seed }) {
  const folder = path.join(course, lab);
  const choice = submission === "solution" ? ["--solution"] : ["--submission", `${folder}/${submission}`];
  const words = ["run", folder, ...choice, "--seed", String(seed), "--time-limit", "600", "--format", "json"];
  const run = spawnSync(labkit, words, { env: { HOME: home }, encoding: "utf8", maxBuffer: 1 << 28 });
  assert.equal(run.status, submission.startsWith("wrong/") ? 1 : 0, run.stderr);
  return run.stdout.trimEnd().split("\n");
}

/** Returns the lines of the report. @param {Job} job */
async function gradeInWebAssembly(job) {
  assert.ok(grader);
  /** @type {string[]} */
  const lines = [];
  const instance = await instantiate(grader, (line) => lines.push(line));
  instance.call("run", [JSON.stringify({ ...job, files: readFiles(job) })]);
  return lines;
}

test("a panic is reported with its message", async () => {
  const module = await WebAssembly.compile(gunzipSync(fs.readFileSync(ENGINE)));
  const engine = await instantiate(module, () => {});
  const start = JSON.stringify({ type: "start", lab: "damaged", language: "en" });
  assert.throws(() => engine.call("start", [start, "{}"]), /panicked at .*\n.*missing field `folder`/);
});

const builtIn = sampleOf("reports", LABS).map((lab) => ({ course: "labs", lab }));
const labs = [...builtIn, { course: "tests/browser/course", lab: "copy-a-map" }];
const seeds = isThorough ? [1, 2, 3] : [1];
const options = { skip: !grader && "--engine was given without --grader" };
for (const { course, lab } of labs) {
  const solutions = seeds.map((seed) => ({ course, lab, submission: "solution", seed }));
  // Each run of a program's trial boots a cluster, so right and wrong programs get one seed.
  const others = otherSubmissions(path.join(course, lab)).map((submission) => ({ course, lab, submission, seed: 1 }));
  for (const job of [...solutions, ...others]) {
    test(`the report of ${lab}/${job.submission} with seed ${job.seed} equals the native one`, options, async () => {
      const expected = gradeNatively(job);
      const actual = await gradeInWebAssembly(job);
      const line = expected.findIndex((text, index) => text !== actual[index]);
      assert.equal(actual[line], expected[line], `line ${line + 1}: ${actual[line]} instead of ${expected[line]}`);
      assert.equal(actual.length, expected.length);
    });
  }
}
