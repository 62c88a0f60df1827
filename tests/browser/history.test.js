// Undo, redo, the history and reset, and the work that counts after them.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { strFromU8, unzipSync } from "fflate";
import { launch, serveFolder } from "./browser.js";
import { COURSE } from "./class-server.js";
import { THOROUGH } from "./depth.js";
import { findings } from "./findings.js";
import { buildBook, grade, labkit, pageOf, SITE } from "./site.js";
import { waitUntilStored } from "./stored.js";
import { Student } from "./student.js";

const [browser, site] = await Promise.all([launch(), serveFolder(SITE)]);
after(() => {
  site.close();
  return browser.close();
});

const LAB = `${site.url}en/${pageOf("session-0/run-a-pod")}`;

/** @param {import("node:test").TestContext} context */
async function newStudent(context, viewport = { width: 1366, height: 657 }) {
  const tabs = await browser.newContext({ serviceWorkers: "block", viewport });
  const student = new Student(await tabs.newPage());
  context.after(async () => {
    await tabs.close();
    assert.deepEqual(student.errors, []);
  });
  return student;
}

/** @param {Student} student */
async function solveFirstTask(student, url = LAB) {
  await student.start(url);
  await student.run("kubectl run web --image=nginx");
  await student.sees(".lab-points", "1 / 10");
}

/** @param {Student} student @param {string} names */
async function hasPods(student, names) {
  await student.run("clear; echo pods: $(kubectl get pods -o jsonpath='{.items[*].metadata.name}').");
  await student.reads(`pods: ${names}.`);
}

/** @param {Student} student */
async function reset(student) {
  await student.choose("Reset…");
  await student.restart(() => student.press("Reset everything"));
}

test("a command is undone and redone, and the history returns to it after a reset and a reload", async (context) => {
  const student = await newStudent(context);
  await solveFirstTask(student);
  await student.run("kubectl run slip --image=nginx");
  await student.run("kubectl get pods");
  await student.restart(() => student.press("Undo: kubectl run slip --image=nginx"));
  await student.reads(/^Undid.* kubectl run slip/);
  await student.sees(".lab-moved", "kubectl run slip");
  await hasPods(student, "web");
  await student.restart(() => student.press("Redo: kubectl run slip --image=nginx"));
  await hasPods(student, "slip web");

  await reset(student);
  await waitUntilStored(student.page, /"cause":"reset"/);
  await student.page.reload();
  await student.sees(".lab-points", /^0 \/ 10/);
  await student.press("History");
  await student.sees(".lab-attempts button", /Counts.*1 \/ 10/);
  await student.sees(".lab-attempts button:focus", /You are here.*0 \/ 10/);
  await student.restart(() => student.press(/^\d\d:\d\d kubectl run web/));
  await student.sees(".lab-points", "1 / 10");
  await hasPods(student, "web");
});

test("after seven resets, Submit, Today and its ZIP file have the best work", THOROUGH, async (context) => {
  const student = await newStudent(context);
  const { page } = student;
  await solveFirstTask(student);
  for (let count = 0; count < 7; count++) await reset(student);
  await student.sees(".lab-points", /^0 \/ 10/);
  assert.equal((await grade("run-a-pod", await student.submit())).points, 1);
  await page.goto(`${site.url}en/students/my-work.html`);
  await student.sees(".session li", /Saved.*1 \/ 10/);
  await page.getByLabel("Student ID").fill("kim");
  const [zip] = await Promise.all([page.waitForEvent("download"), student.press("Download the whole course")]);
  const exported = strFromU8(unzipSync(await readFile(await zip.path()))["run-a-pod.labkit.json"]);
  assert.match(JSON.stringify(JSON.parse(exported).snapshot.steps), /nginx/);
  assert.equal((await grade("run-a-pod", exported, "run-a-pod.labkit.json")).points, 1);
});

test("the lab answers while Submit is grading, and a notice offers the result", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await solveFirstTask(student);
  const held = new Promise((resolve) => {
    site.intercept = (path, response) => {
      if (!path.endsWith("grading-worker.js")) return false;
      site.intercept = () => false;
      resolve(() => response.writeHead(307, { Location: "grading-worker.js?released" }).end());
      return true;
    };
  });
  await student.press("Submit");
  const release = await held;
  await student.press("Back to the lab");
  await student.page.locator(".xterm").click();
  await hasPods(student, "web");
  await student.sees(".lab-task-bar button", "Grading…");
  release();
  await student.press("Open");
  await student.sees(".lab-score", "1 / 10");
  await student.sees("dialog", /You have not started \d tasks\./);
});

test("the playground survives a reload, and has undo", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await student.start(`${site.url}en/playground.html`);
  await student.run("kubectl run web --image=nginx");
  await student.run("kubectl run slip --image=nginx");
  await waitUntilStored(student.page, /kubectl run slip/);
  await student.page.reload();
  await student.waitForPrompt();
  await hasPods(student, "slip web");
  await student.restart(() => student.press(/^Undo: kubectl run slip/));
  await hasPods(student, "web");
});

test("each shape of the playground keeps its own cluster", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await student.start(`${site.url}en/playground.html?shape=ha`);
  await student.run("kubectl run old --image=nginx");
  await waitUntilStored(student.page, /kubectl run old/);
  await student.choose("Stop");
  await student.page.locator(".lab-start select").selectOption("basic");
  await student.press("Start the cluster");
  await student.waitForPrompt();
  await student.run("kubectl get nodes -o name | xargs");
  await student.reads(/node\/controlplane node\/node01/);
  await student.page.goto(`${site.url}en/playground.html?shape=ha`);
  await student.waitForPrompt();
  await hasPods(student, "old");
});

test("on a phone, the Korean history is accessible and works with the keyboard", THOROUGH, async (context) => {
  const student = await newStudent(context, { width: 360, height: 700 });
  const { page } = student;
  await solveFirstTask(student, LAB.replace("/en/", "/ko/"));
  await student.run(`kubectl run slip --image=nginx --annotations='a=<img src=x>${"x".repeat(60)}'`);
  await page.getByRole("button", { name: /^실행 취소: kubectl run slip/ }).waitFor();
  assert.deepEqual(await findings(page), []);
  await page.locator(".lab-menu summary").last().press("Enter");
  await page.getByRole("button", { name: "작업 기록" }).press("Enter");
  await student.sees(".lab-attempts button:focus", "<img src=x>");
  assert.deepEqual(await findings(page), []);
  await page.keyboard.press("ArrowDown");
  await student.restart(() => page.keyboard.press("Enter"));
  await hasPods(student, "web");
});

test("an exam has no undo, and Enter in its reset dialog keeps the work", THOROUGH, async (context) => {
  const home = await mkdtemp(join(tmpdir(), "labkit-"));
  context.after(() => rm(home, { recursive: true }));
  const words = ["pack", "midterm", "--exam", "--course", COURSE, "--out", join(home, "handout")];
  execFileSync(labkit, words, { env: { HOME: home, PATH: process.env.PATH }, stdio: "pipe" });
  await buildBook(join(home, "handout/labs"), join(home, "book"));
  const exam = await serveFolder(join(home, "book"));
  context.after(() => exam.close());
  const student = await newStudent(context);
  const { page } = student;
  await page.goto(`${exam.url}en/labs/midterm/index.html`);
  await page.getByLabel("Student ID").fill("kim");
  await student.press("Start the lab");
  await student.waitForPrompt();
  await student.run("etcdctl put a kept");
  await student.press("History");
  await student.sees(".lab-history", /no undo.*etcdctl put a kept/);
  assert.equal(await page.locator(".lab-attempts :is(.points, button:not([aria-disabled]))").count(), 0);
  await page.keyboard.press("Escape");
  assert.ok(await page.locator(".lab-undo").isHidden());
  await student.choose("Reset…");
  await student.sees("dialog", "only your last work is graded");
  await student.sees("dialog .primary:focus", "Keep my work");
  await page.keyboard.press("Enter");
  await page.locator(".xterm").click();
  await student.run("etcdctl get a");
  await student.reads(/^kept/);
});
