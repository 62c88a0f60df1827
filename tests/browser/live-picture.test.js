// The live picture of the control plane, with prepared frames instead of a lab. The page's clock moves only on request.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { findings } from "./findings.js";
import { SMALL_SITE } from "./site.js";
import { Student } from "./student.js";

/** @import { Frame } from "../../book/theme/lab/protocol" */

const [browser, site] = await Promise.all([launch(), serveFolder(SMALL_SITE)]);
after(() => {
  site.close();
  return browser.close();
});

const RUNNING = { state: "running" };
const SCENE = { "apiServer/0": RUNNING, etcd1: RUNNING, "node/a": RUNNING, "kubelet/a": RUNNING };

/** Returns a command, and 80 messages of which only the last gives the pod its status. @type {(atMs: number, status: string) => Frame[]} */
function command(atMs, status) {
  /** @type {Frame} */
  const report = { atMs, kind: "request", from: "kubelet/a", to: "apiServer/0", text: "PATCH pods/web/status" };
  const first = { ...report, from: "kubectl", text: "PUT pods/web" };
  return [first, ...Array(79).fill(report), { ...report, set: { "pod/default/web": { status, on: "a" } } }];
}

test("the picture shows the present without playing any frame, and replays on request", async () => {
  const student = new Student(await browser.newPage({ reducedMotion: "reduce" }));
  const { page } = student;
  const frames = command(0, "Pending");
  await page.exposeFunction("request", (/** @type {{since: number | null}} */ { since }) => {
    return { scene: since === null ? SCENE : undefined, frames: frames.slice(since ?? 0), position: frames.length };
  });
  await page.clock.install({ time: 0 });
  await page.goto(`${site.url}en/index.html`);
  const picture = await page.evaluateHandle(async (script) => {
    const root = document.createElement("main");
    root.style.cssText = "width: 700px; height: 500px";
    document.body.replaceChildren(root);
    return (await import(script)).mount(root, { request: Reflect.get(window, "request"), offersFaults: false });
  }, `${site.url}assets/picture/live.js`);
  await student.sees(".is-present .caption", "web: Pending");
  assert.deepEqual(await findings(page), []);
  await page.clock.pauseAt(3_600_000);
  /** Does what the workbench does after a command. @param {number} atMs @param {string} status */
  const run = async (atMs, status) => {
    frames.push(...command(atMs, status));
    await picture.evaluate((picture) => picture.showPresent());
    await page.clock.runFor(1);
    await student.sees(`.is-present .pod:has-text("${status}")`, "web");
  };
  await run(5000, "Running");

  await student.press("Replay the messages");
  await student.sees(".caption", "kubectl → API server");
  await student.sees(".counter", "82 / 162");
  await student.sees(".pod", "Pending");
  await student.press("Back to now");
  await student.sees(".pod", "Running");
  await page.keyboard.press("ArrowLeft");
  await student.sees(".counter", "162 / 162");
  await run(9000, "Completed");

  await page.locator('[data-part="apiServer/0"]').click();
  await student.sees(".inspector", "API server");
  assert.equal(await page.locator(".offers button").count(), 0);
  assert.deepEqual(student.errors, []);
});

test("long names of changed pods are shortened, so that the caption shows every change", async () => {
  const student = new Student(await browser.newPage({ reducedMotion: "reduce" }));
  const { page } = student;
  const pods = ["a", "b", "c", "d"].map((name) => [
    `pod/default/storefront-checkout-7d9f8c6b54-x2k9${name}`,
    { status: "ContainerCreating", on: "a" },
  ]);
  const frames = [{ ...command(0, "Pending")[0], set: Object.fromEntries(pods) }];
  await page.exposeFunction("request", () => ({ scene: SCENE, frames, position: 1 }));
  await page.goto(`${site.url}en/index.html`);
  await page.evaluate(async (script) => {
    const root = document.createElement("main");
    root.style.cssText = "width: 500px; height: 500px";
    document.body.replaceChildren(root);
    await (await import(script)).mount(root, { request: Reflect.get(window, "request"), offersFaults: false });
  }, `${site.url}assets/picture/live.js`);
  await student.sees(".is-present .caption", "+2");
  const line = page.locator(".caption p").first();
  assert.ok(await line.evaluate((line) => line.scrollWidth <= line.clientWidth));
  await page.close();
});
