// Measures what a page and a lab cost the reader. Sizes have limits; times and memory are only reported. Needs Linux.
//
//   node scripts/browser-cost.js BOOK    BOOK is the built-in course's book, with the optimised engine

import assert from "node:assert/strict";
import fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { launch, serveFolder } from "../tests/browser/browser.js";
import { Student } from "../tests/browser/student.js";
import { usage } from "./browser-usage.js";

const SITE = process.argv[2] ?? assert.fail("usage: node scripts/browser-cost.js BOOK");
const MODULE_BYTES_MAX = 9_700_000;
const PAGE_BYTES_MAX = 500_000;
const LABS = ["labs/session-2/kill-the-leader/", "labs/session-1/the-first-pod/", "playground.html"];

const [browser, site] = await Promise.all([launch(), serveFolder(SITE)]);

/** @param {string} name @param {number} bytes @param {number} bytesMax */
function reportSize(name, bytes, bytesMax) {
  console.log(`${name}: ${Math.round(bytes / 1000)} kB`);
  if (bytes > bytesMax) {
    console.error(`${name} exceeds the limit of ${bytesMax / 1000} kB`);
    process.exitCode = 1;
  }
}

function measureModule() {
  const { module } = JSON.parse(fs.readFileSync(`${SITE}/assets/engine/edition.json`, "utf8"));
  reportSize("the module", module.bytes, MODULE_BYTES_MAX);
}

/** Measures pages without a running lab. */
async function measurePages() {
  const files = fs.readdirSync(SITE, { recursive: true, encoding: "utf8" });
  const sizeOf = (/** @type {string} */ path) => fs.statSync(`${SITE}/${path}`, { throwIfNoEntry: false })?.size ?? 0;
  const pages = files.filter((path) => path.endsWith(".html") && !path.endsWith("print.html"));
  const largest = pages.sort((one, other) => sizeOf(other) - sizeOf(one));
  for (const path of ["en/index.html", largest[0], largest.find((path) => path.includes("/labs/"))]) {
    const page = await browser.newPage();
    let bytes = 0;
    site.intercept = (requested) => {
      bytes += sizeOf(requested);
      return false;
    };
    await page.goto(`${site.url}${path}`, { waitUntil: "networkidle" });
    await page.close();
    reportSize(`${path} without compression`, bytes, PAGE_BYTES_MAX);
  }
}

/** Starts labs from the stored module, and leaves them idle. */
async function measureLabs() {
  const tabs = await browser.newContext();
  const first = new Student(await tabs.newPage());
  await first.start(`${site.url}en/${LABS[0]}`);
  await first.page.close();
  for (const lab of LABS) {
    const student = new Student(await tabs.newPage());
    await student.page.goto(`${site.url}en/${lab}`, { waitUntil: "networkidle" });
    const milliseconds = await student.page.locator(".lab-start > button").evaluate(async (button) => {
      const began = performance.now();
      /** @type {HTMLElement} */ (button).click();
      while (!document.querySelector("[data-state=prompt]")) await new Promise((resolve) => setTimeout(resolve, 50));
      return performance.now() - began;
    });
    await sleep(15_000);
    const settled = await usage(browser);
    await sleep(45_000);
    const idle = await usage(browser);
    const share = (100 * (idle.seconds - settled.seconds)) / (idle.clock - settled.clock);
    console.log(
      `${lab}: prompt after ${(milliseconds / 1000).toFixed(1)} s; ` +
        `idle: ${share.toFixed(1)} % of a core, ${idle.megabytes.toFixed(0)} MB with the page`,
    );
    assert.deepEqual(student.errors, []);
    await student.page.close();
  }
}

try {
  measureModule();
  await measurePages();
  await measureLabs();
} finally {
  site.close();
  await browser.close();
}
