// Measures the processor time of a reload and of an undo in lab 1.1, up to the next prompt. Needs Linux.
//
//   node scripts/browser-resume.js BOOK...    each BOOK has that lab and an optimised engine, of any release

import assert from "node:assert/strict";
import fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { launch, serveFolder } from "../tests/browser/browser.js";
import { Student } from "../tests/browser/student.js";
import { usage } from "./browser-usage.js";

const RUNS = 3;
/** The page stores its work and its checkpoint within this time, and the browser finishes compiling. */
const SETTLE_MS = 15_000;

const books = process.argv.slice(2);
assert.ok(books.length > 0, "usage: node scripts/browser-resume.js BOOK...");
const browser = await launch();

/** @param {() => Promise<unknown>} action */
async function processorSeconds(action) {
  await sleep(SETTLE_MS);
  const before = await usage(browser);
  await action();
  return (await usage(browser)).seconds - before.seconds;
}

/** @param {string} name @param {number[]} seconds */
async function report(name, seconds) {
  const { megabytes } = await usage(browser);
  console.log(`  ${name}: ${seconds.map((value) => value.toFixed(2)).join(", ")} s; then ${megabytes.toFixed(0)} MB`);
}

/** @param {Student} student */
async function measureReload(student) {
  await student.run("kubectl run early --image=nginx");
  await student.run("labkit clock +2h; kubectl run late --image=nginx");
  await student.reads("pod/late created");
  const seconds = [];
  for (let run = 0; run < RUNS; run++) {
    seconds.push(await processorSeconds(() => student.page.reload().then(() => student.waitForPrompt())));
    await student.run("kubectl get pods");
    await student.reads(/^early .* 12\dm/);
    await student.reads(/^late /);
  }
  await report("reload after two hours", seconds);
}

/** @param {Student} student */
async function measureUndo(student) {
  if ((await student.page.locator(".lab-undo").count()) === 0) return console.log("  this release has no undo");
  for (let pod = 0; pod < 10; pod++) await student.run(`kubectl run web${pod} --image=nginx; labkit clock +3m`);
  const seconds = [];
  for (let run = 0; run < RUNS; run++) {
    await student.run(`kubectl delete pod web${run}`);
    await student.paste("labkit undo");
    seconds.push(await processorSeconds(() => student.restart(() => student.enter())));
    await student.run(`kubectl get pod web${run}`);
    await student.reads(new RegExp(`^web${run} .*Running`));
  }
  await report("undo after 30 minutes", seconds);
}

/** @param {string} book */
async function measureBook(book) {
  const files = fs.readdirSync(`${book}/en`, { recursive: true, encoding: "utf8" });
  const lab = files.find((path) => path.endsWith("/the-first-pod/index.html")) ?? assert.fail(`${book} lacks lab 1.1`);
  const site = await serveFolder(book);
  console.log(book);
  try {
    for (const measure of [measureReload, measureUndo]) {
      const student = new Student(await browser.newPage());
      await student.start(`${site.url}en/${lab}`);
      await measure(student);
      assert.deepEqual(student.errors, []);
      await student.page.close();
    }
  } finally {
    site.close();
  }
}

try {
  for (const book of books) await measureBook(book);
} finally {
  await browser.close();
}
