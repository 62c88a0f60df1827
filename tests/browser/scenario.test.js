// Imports the scenario in tests/browser/scenario, and plays it in the page.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { buildBook, labkit } from "./site.js";
import { Student } from "./student.js";

/** Returns the folder of a book with the imported lab. @param {string} home */
async function bookWithScenario(home) {
  const run = (/** @type {string[]} */ ...words) =>
    promisify(execFile)(labkit, words, { cwd: home, env: { HOME: home } });
  await run("new", "course", "course");
  await run("new", "lab", "tea", "--dir", "course", "--scenario", resolve("tests/browser/scenario"));
  const course = join(home, "course/course.yaml");
  await writeFile(course, (await readFile(course, "utf8")).replace(", released: false", ""));
  await buildBook(join(home, "course"), join(home, "site"));
  return join(home, "site");
}

test("an imported scenario is solved with its clickable commands, on its node", THOROUGH, async (context) => {
  const home = await mkdtemp(join(tmpdir(), "labkit-"));
  context.after(() => rm(home, { recursive: true }));
  const site = await serveFolder(await bookWithScenario(home));
  context.after(() => site.close());
  const browser = await launch();
  context.after(() => browser.close());
  const student = new Student(await browser.newPage({ viewport: { width: 1366, height: 657 } }));
  await student.start(`${site.url}en/labs/tea/index.html`);
  await student.sees("main p", /{{drink}} for \$\{PRICE} at <script>the table<\/script>/);
  await student.reads("controlplane");
  await student.sees(".lab-points", "0 / 2");

  await student.page.locator("details.fold > summary").click();
  await student.click(student.command("cp order cup"));
  await student.run();
  await student.openNextTask();
  await student.click(student.command("k -n shop run"));
  await student.run();
  await student.sees(".lab-points", "2 / 2");

  await student.run("exit");
  await student.run("labkit check");
  await student.reads("Open the shop");
  assert.deepEqual(student.errors, []);
});
