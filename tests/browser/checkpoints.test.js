// A page continues from its checkpoints, with the browser's own storage and workers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, serveFolder, TIMEOUT_MS } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { pageOf, SITE } from "./site.js";
import { waitUntilStored } from "./stored.js";
import { Student } from "./student.js";

/** Runs in the page, and counts the replays. One that only catches up with a checkpoint does not begin at 0. */
function countReplays() {
  const state = Object.assign(window, { replays: 0 });
  window.Worker = class extends Worker {
    /** @param {ConstructorParameters<typeof Worker>} values */
    constructor(...values) {
      super(...values);
      this.addEventListener("message", ({ data }) => {
        if (data.message?.startsWith('{"type":"replaying","done":0,')) state.replays++;
      });
    }
  };
}

test("a reload and an undo need no replay, and a damaged checkpoint loses nothing", THOROUGH, async (context) => {
  const [browser, site] = await Promise.all([launch(), serveFolder(SITE)]);
  context.after(() => browser.close().then(site.close));
  const page = await browser.newPage();
  await page.addInitScript(countReplays);
  /** @type {(url: string) => Promise<typeof import("../../book/theme/engine/checkpoints.js")>} */
  const load = (url) => import(url);
  const checkpoints = () => page.evaluateHandle(load, `${site.url}assets/engine/checkpoints.js`);
  const isStored = async () => (await checkpoints()).evaluate(({ browserStore }) => browserStore.read().then(Boolean));
  const student = new Student(page);
  /** @param {string} word */
  const seesColor = async (word) => {
    await student.run(`echo ${word} $(etcdctl get color --print-value-only)`);
    await student.reads(`${word} blue`);
  };

  const url = `${site.url}en/${pageOf("session-2/kill-the-leader")}`;
  await student.start(url);
  for (const end = Date.now() + TIMEOUT_MS; !(await isStored()); await page.waitForTimeout(200)) {
    assert.ok(Date.now() < end, "no checkpoint is stored");
  }
  await student.run("etcdctl put color blue");
  await waitUntilStored(page, /color blue/);
  await page.reload();
  await student.waitForPrompt();
  await seesColor("reloaded");
  assert.equal(await page.evaluate("replays"), 0, "the reload has replayed");
  await student.run("etcdctl put color red");
  await student.restart(() => student.enter("labkit undo"));
  await seesColor("undone");
  assert.equal(await page.evaluate("replays"), 0, "the undo has replayed");

  // Playwright switches the back/forward cache off, so the test sends its events.
  /** @param {string} type */
  const transit = (type) =>
    page.evaluate((type) => dispatchEvent(new PageTransitionEvent(type, { persisted: true })), type);
  await Promise.all([...page.workers().map((worker) => worker.waitForEvent("close")), transit("pagehide")]);
  await student.restart(() => transit("pageshow"));
  await seesColor("returned");
  assert.doesNotMatch(await student.submit(), /color red/);

  // On another page, no lab can replace the damaged checkpoint.
  await page.goto(`${site.url}en/index.html`);
  await (await checkpoints()).evaluate(async ({ browserStore }) => {
    const stored = await browserStore.read();
    if (stored)
      await browserStore.write({ ...stored, image: new Blob([await stored.image.slice(4096).arrayBuffer()]) });
  });
  await page.goto(url);
  await student.waitForPrompt();
  await student.sees(".lab-notice", "The cached copy of the cluster was damaged");
  await seesColor("replayed");
  assert.notEqual(await page.evaluate("replays"), 0);
  assert.deepEqual(student.errors, []);
});
