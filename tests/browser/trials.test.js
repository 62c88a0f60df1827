// Fails a trial in the page, opens its run, and passes it. The lab is in tests/browser/course.

import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { SMALL_SITE } from "./site.js";
import { Student } from "./student.js";

test("a failed trial can be opened, and passes after a repair", THOROUGH, async (context) => {
  const [site, browser] = [await serveFolder(SMALL_SITE), await launch()];
  context.after(() => site.close());
  context.after(() => browser.close());
  const student = new Student(await browser.newPage({ viewport: { width: 1366, height: 657 } }));
  await student.start(`${site.url}en/labs/come-back/index.html`);
  await student.run("kubectl run web --image=nginx -l app=web; labkit clock +10s");
  await student.pressInTask("Open the trial");
  await student.sees(".lab-trial", "This trial ran in a copy of your cluster.");
  await student.sees(".lab-trial", "We deleted the pods of web.");
  await student.sees(".lab-trial .picture", "worker1");
  await student.sees(".lab-trial .counter", /^([1-9]\d*) \/ \1$/);
  await student.page.getByRole("tab", { name: "Trial" }).press("Delete");
  await student.page.locator(".xterm:visible").first().click();
  await student.run("kubectl get pods");
  await student.reads(/web +1\/1 +Running/);
  await student.run("kubectl create deployment web --image=nginx; labkit clock +10s");
  await student.sees(".lab-task", "All done");
  await student.page.locator(".lab-panel").getByRole("link", { name: "Next lab" }).click();
  await student.sees("h1", "Copy a ConfigMap");
  assert.deepEqual(student.errors, []);
});
