// The program, the module and the books that tests/browser/run has built.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { promisify } from "node:util";
import { isThorough } from "./depth.js";

/** @param {string} name */
const pathIn = (name) => resolve(process.env[name] ?? assert.fail("run this test with tests/browser/run"));

export const labkit = pathIn("LABKIT");
export const ENGINE = pathIn("LABKIT_MODULE");
/** The module of engine/web/examples/grader.rs. It may be absent with `--engine`. */
export const GRADER = process.env.LABKIT_GRADER;

/** The book of tests/browser/course. */
export const SMALL_SITE = join(pathIn("LABKIT_BOOKS"), "small");
/** Only the thorough run builds the book of the built-in course. */
export const SITE = isThorough ? join(pathIn("LABKIT_BOOKS"), "whole") : SMALL_SITE;

/** The folders of the built-in labs that `SITE` has, below labs/. */
export const LABS = isThorough ? listBuiltInLabs() : ["session-0/run-a-pod", "session-2/kill-the-leader"];

function listBuiltInLabs() {
  const files = readdirSync("labs", { recursive: true, encoding: "utf8" });
  const labs = files.flatMap((path) => path.match(/^(session-[^/]+\/[^/]+)\/lab\.yaml$/)?.[1] ?? []);
  assert.ok(labs.length > 0);
  return labs.sort();
}

/** Returns the path of a built-in lab's page in `SITE`, without the language. @param {string} folder */
export function pageOf(folder) {
  return isThorough ? `labs/${folder}/index.html` : `labs/builtin/${basename(folder)}/index.html`;
}

/**
 * Grades a submission with the native program.
 * @param {string} lab @param {string} submission
 * @returns {Promise<{ points: number, pointsMax: number }>}
 */
export async function grade(lab, submission, file = "submission.yaml") {
  const home = await mkdtemp(join(tmpdir(), "labkit-"));
  await writeFile(join(home, file), submission);
  const options = { cwd: home, env: { HOME: home }, maxBuffer: 2 ** 28 };
  // The exit code is 1 if points are missing.
  const words = ["run", lab, "--submission", ".", "--unsandboxed-programs", "--time-limit", "600", "--json"];
  const { stdout } = await promisify(execFile)(labkit, words, options).catch((error) => error);
  await rm(home, { recursive: true });
  return JSON.parse(stdout);
}

/** Builds the playable book of another course. @param {string} course @param {string} out */
export function buildBook(course, out) {
  const words = ["book", "build", "--course", course, "--engine", ENGINE, "--out", out];
  // Without a home folder, labkit has no cache.
  return promisify(execFile)(labkit, words, { env: { PATH: process.env.PATH } });
}
