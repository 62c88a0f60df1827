// Writes a program in the page's editor. The lab is in tests/browser/course.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { SMALL_SITE } from "./site.js";
import { Student } from "./student.js";

const SOLUTION = await readFile("tests/browser/course/copy-a-map/solution/copier.js", "utf8");
/** The step limit does not interrupt a built-in function. */
const HANGING = 'async function reconcile(key) { if (key.name === "trap") Array(2**32-1).join(""); }';

const [site, browser] = [await serveFolder(SMALL_SITE), await launch()];
after(() => {
  site.close();
  return browser.close();
});

/** Starts the lab with empty storage. @param {import("node:test").TestContext} context */
async function start(context) {
  const student = new Student(await browser.newPage({ viewport: { width: 1366, height: 657 } }));
  context.after(() => student.page.close());
  await student.start(`${site.url}en/labs/copy-a-map/index.html`);
  return student;
}

/** Opens the program's file, and waits for a part of its text. @param {Student} student @param {string} text */
async function openFile(student, text) {
  await student.page.getByRole("tab", { name: "copier.js" }).click();
  await student.sees(".cm-content", text);
}

/** @param {Student} student @param {string} source */
async function save(student, source) {
  await student.page.locator(".cm-content").click();
  await student.page.keyboard.press("ControlOrMeta+a");
  await student.page.keyboard.insertText(source);
  await student.press("Save and run");
}

test("errors appear beside the code, and the mended program passes its trial", async (context) => {
  const student = await start(context);
  await student.sees(".cm-content", "Copy the ConfigMap here.");
  await student.sees(".cm-content .tok-keyword", "function");
  await save(student, "async function reconcile() {\n  const markup = <b>bold</b>;\n}\n");
  await student.sees(".lab-outcome samp", "const markup = <b>bold</b>;");
  await save(student, 'console.log("<i>hello");\nasync function reconcile() {\n  missing();\n}\n');
  await student.sees(".lab-log li", "<i>hello");
  await student.page.getByRole("tab", { name: "Terminal 1" }).click();
  await student.run("kubectl create configmap any");
  await student.page.getByRole("tab", { name: "Log Error" }).click();
  await student.sees(".lab-log li.failed", /line 3.*missing/);
  await student.sees(".lab-outcome", "has reported an error");
  await save(student, SOLUTION);
  await student.sees(".lab-outcome", "copier is running.");
  await student.sees(".lab-task", "All done");
  await student.page.getByRole("tab", { name: "Cluster" }).click();
  await student.sees(".part.program.is-running", "copier");
  assert.deepEqual(student.errors, []);
});

test("a trial opens at the program's error, and leaves the code visible", THOROUGH, async (context) => {
  const student = await start(context);
  await save(student, 'async function reconcile() { throw new Error("broken"); }');
  await student.sees(".lab-panel .finding", "broken");
  await student.pressInTask("Open the trial");
  await student.sees(".lab-trial .caption", "broken");
  await student.sees(".lab-trial-events [aria-current]", "broken");
  await save(student, SOLUTION);
  await student.sees(".lab-task", "All done");
  assert.deepEqual(student.errors, []);
});

test("a program that hangs is stopped, keeps its file, and does not run after a reload", THOROUGH, async (context) => {
  const student = await start(context);
  await student.run("kubectl create configmap trap");
  await openFile(student, "Copy the ConfigMap here.");
  await save(student, HANGING);
  await student.sees(".lab-notice", "Your program computed for 10 seconds without a pause");
  await student.page.locator(".lab-bar:not([inert])").first().waitFor();

  await student.page.reload();
  await student.waitForPrompt();
  await student.run("kubectl get configmaps");
  await student.reads(/^trap +0/);
  await openFile(student, HANGING);
  await student.page.locator(".cm-content").press("ControlOrMeta+s");
  await student.sees(".lab-outcome", "This version of copier was not loaded.");
  assert.equal(await student.page.locator(".lab-notice", { hasText: "without a pause, so it was stopped" }).count(), 0);
  await save(student, SOLUTION);
  await student.sees(".lab-task", "All done");
  assert.deepEqual(student.errors, []);
});
