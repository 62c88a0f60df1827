// The view of the application as a browser draws it, with prepared replies instead of a lab.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { shopWith } from "./application-graphs.js";
import { launch, serveFolder } from "./browser.js";
import { findings } from "./findings.js";
import { SMALL_SITE } from "./site.js";
import { Student } from "./student.js";

const [browser, site] = await Promise.all([launch(), serveFolder(SMALL_SITE)]);
after(() => {
  site.close();
  return browser.close();
});

test("the application comes first, works with the keyboard, and follows the lab", async () => {
  const student = new Student(await browser.newPage({ reducedMotion: "reduce" }));
  const { page } = student;
  /** @type {import("../../book/theme/lab/protocol").ApplicationUpdate} */
  let update = { state: "changed", graph: shopWith(2), version: 1 };
  /** @type {string[]} */
  const verbs = [];
  await page.exposeFunction("request", (/** @type {{verb: string, name?: string}} */ { verb, name }) => {
    if (verbs.at(-1) !== verb) verbs.push(verb);
    return verb === "objects" ? { yaml: `name: ${name}` } : update;
  });
  await page.goto(`${site.url}en/index.html`);
  await page.evaluate(async (script) => {
    const root = document.createElement("main");
    root.style.cssText = "width: 400px; height: 600px";
    document.body.replaceChildren(root);
    await (await import(script)).mount(root, { request: Reflect.get(window, "request"), firstView: "application" });
  }, `${site.url}assets/picture/live.js`);

  await student.press("1 broken link");
  await student.sees(".details", "Deployment web1 uses Secret token: missing");
  assert.equal(await page.locator(".relation.is-broken").count(), 1);
  assert.deepEqual(await findings(page), []);
  await page.keyboard.press("Escape");
  assert.ok(await page.locator(".details").isHidden());
  await page.keyboard.press("ArrowLeft");

  update = { state: "changed", graph: shopWith(3), version: 2 };
  update.graph.cards[0].fields.host = "<img src=x>";
  await student.sees(".object", "<img src=x>");
  await page.keyboard.press("Enter");
  await student.sees(".details strong", "Service web1");
  await student.press("Show the object");
  await student.sees(".dashboard:focus pre", "name: web1");

  update = { state: "unavailable" };
  await student.press("Application");
  await student.sees(".message", "The API server does not answer");
  assert.equal(await page.locator(".object").count(), 0);
  assert.deepEqual(verbs, ["application", "objects", "application"]);
  assert.deepEqual(student.errors, []);
});
