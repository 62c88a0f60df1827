// The page must stay usable, say what has happened and keep the work, whatever the browser or the server does.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { pageOf, SITE } from "./site.js";
import { storeAsReleased, waitUntilStored } from "./stored.js";
import { Student } from "./student.js";

const [browser, site] = await Promise.all([launch(), serveFolder(SITE)]);
const LAB = `${site.url}en/${pageOf("session-2/kill-the-leader")}`;
const RELEASED = readFileSync("engine/cli/tests/samples/0.1.0-2718534/browser/kill-the-leader.labkit.json", "utf8");
after(() => {
  site.close();
  return browser.close();
});

/** @param {import("node:test").TestContext} context */
async function newStudent(context) {
  // A service worker would answer instead of the server.
  const tabs = await browser.newContext({ serviceWorkers: "block" });
  const student = new Student(await tabs.newPage());
  context.after(async () => {
    site.intercept = () => false;
    await tabs.close();
    assert.deepEqual(student.errors, []);
  });
  return student;
}

/** Starts the lab, and changes the cluster and a file. @param {Student} student */
async function work(student) {
  await student.start(LAB);
  await student.run("etcdctl put color blue; echo sky > note");
  await student.reads(/^OK/);
}

/** Waits until the browser has stored the last change of `work`. @param {Student} student */
const saved = ({ page }) => waitUntilStored(page, /"path":"note"/);

/** @param {Student} student */
async function hasWork(student) {
  await student.waitForPrompt();
  await student.run("clear; echo $(etcdctl get color --print-value-only) $(cat note)");
  await student.reads(/^blue sky/);
}

test("work survives a reload and a crash", async (context) => {
  const student = await newStudent(context);
  await work(student);
  await saved(student);
  await student.page.reload();
  await hasWork(student);
  await student.run("history");
  await student.reads(/1 {2}etcdctl put color blue/);
  await student.page.workers()[0].evaluate(() => reportError(new Error("out of memory")));
  await student.sees(".lab-notice", "out of memory");
  await hasWork(student);
  student.errors.length = 0;
});

test("work that release 2718534 stored in the browser is continued", THOROUGH, async (context) => {
  const student = await newStudent(context);
  // The page of a lab would create the database.
  await student.page.goto(`${site.url}en/students/browser.html`);
  await student.page.evaluate(() => localStorage.setItem("labkit-student", "20260001"));
  await storeAsReleased(student.page, "kill-the-leader", RELEASED);
  await student.start(LAB);
  await student.run("history");
  await student.reads("labkit answer outage 1.5");
});

test("a journal of release 0.1.0 is added to the lines of its lab", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await work(student);
  await saved(student);
  const later = JSON.stringify(new Date(Date.now() + 1000));
  await storeAsReleased(student.page, "kill-the-leader", RELEASED.replace(/"at":"[^"]*"/, `"at":${later}`));
  await student.page.reload();
  await student.waitForPrompt();
  await student.run("history");
  await student.reads("labkit answer outage 1.5");
  await student.press("History");
  await student.page.locator(".lab-attempts summary", { hasText: "Attempt 1" }).click();
  await student.restart(() => student.press(/^\d\d:\d\d etcdctl put color blue/));
  await hasWork(student);
});

test("a damaged journal is exported before the lab starts without it", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await student.page.goto(LAB);
  await storeAsReleased(student.page, "kill-the-leader", RELEASED.slice(0, 200));
  await student.page.locator(".lab-start > button").click();
  assert.equal(await student.download(() => student.press("Export it and start over")), `${RELEASED.slice(0, 200)}\n`);
  await waitUntilStored(student.page, /"entry"/);
  await student.page.reload();
  await student.waitForPrompt();
});

test("work is stored again if the site's data is cleared while the lab runs", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await work(student);
  await saved(student);
  await student.page.evaluate(
    () => new Promise((resolve) => indexedDB.deleteDatabase("labkit").addEventListener("success", resolve)),
  );
  await student.run("etcdctl put shape round");
  await waitUntilStored(student.page, /shape round/);
  await student.page.reload();
  await hasWork(student);
});

test("a cleared screen stays clear when a wide table stops the wrapping", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await student.start(LAB);
  await student.run("seq 1001 1100");
  await student.run("clear; printf 'a  b  %0170d\\n' 1 2 3");
  await student.sees(".lab-viewport.wide", "a  b");
  await student.run("kubctl get pods");
  await student.reads("Did you mean kubectl?");
  assert.doesNotMatch(await student.page.locator(".xterm-rows").innerText(), /10\d\d/);
});

test("a second tab takes the lab over, and the first one can take it back", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await work(student);
  await saved(student);
  const second = new Student(await student.page.context().newPage());
  await second.start(LAB);
  await hasWork(second);
  await student.press("Continue here");
  await second.sees(".lab-cover", "open in another tab");
  await hasWork(student);
});

/** @param {Student} student */
async function fillStorage({ page }) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Storage.overrideQuotaForOrigin", { origin: new URL(site.url).origin, quotaSize: 1 });
}

/** @param {Student} student */
async function forbidStorage({ page }) {
  await page.addInitScript(
    "IDBFactory.prototype.open = Storage.prototype.setItem = () => { throw new DOMException('', 'SecurityError'); }",
  );
}

for (const [state, prepare, message] of /** @type {const} */ ([
  ["full", fillStorage, "storage is full"],
  ["forbidden", forbidStorage, "does not let this page save"],
])) {
  test(`work can be exported if the storage is ${state}`, THOROUGH, async (context) => {
    const student = await newStudent(context);
    await prepare(student);
    await work(student);
    await student.sees(".lab-notice", message);
    const buffer = Buffer.from(await student.download(() => student.press("Export")));

    const elsewhere = new Student(await browser.newPage());
    context.after(() => elsewhere.page.close());
    await elsewhere.start(LAB);
    const [chooser] = await Promise.all([elsewhere.page.waitForEvent("filechooser"), elsewhere.choose("Import work…")]);
    await chooser.setFiles({ name: "work.json", mimeType: "application/json", buffer });
    await elsewhere.sees(".xterm-rows", "new shell");
    await hasWork(elsewhere);
  });
}

test(
  "a storage that fills up loses its checkpoint first, and later gets all that it refused",
  THOROUGH,
  async (context) => {
    const student = await newStudent(context);
    const { page } = student;
    await student.start(LAB);
    // Chromium notices a new quota only after a while, so the test refuses the writes itself.
    const storage = await page.evaluateHandle(() => {
      const state = { full: "until the checkpoint is dropped" };
      const { put } = IDBObjectStore.prototype;
      const { deleteDatabase } = IDBFactory.prototype;
      /** @param {unknown} value @param {IDBValidKey} [key] */
      IDBObjectStore.prototype.put = function (value, key) {
        if (state.full) throw new DOMException("", "QuotaExceededError");
        return put.call(this, value, key);
      };
      /** @param {string} name */
      IDBFactory.prototype.deleteDatabase = function (name) {
        if (name === "labkit-checkpoint" && state.full !== "for good") state.full = "";
        return deleteDatabase.call(this, name);
      };
      return state;
    });
    await student.run("echo sky > note");
    await saved(student);
    assert.equal(await page.locator(".lab-notice", { hasText: /storage is full|saved again/ }).count(), 0);
    await storage.evaluate((state) => Object.assign(state, { full: "for good" }));
    await student.run("etcdctl put color blue");
    await student.sees(".lab-notice", "storage is full");
    await student.choose("Stop");
    await student.press("Continue the lab");
    await hasWork(student);
    await storage.evaluate((state) => Object.assign(state, { full: "" }));
    await student.sees(".lab-notice", "saved again");
    await page.reload();
    await hasWork(student);
  },
);

test("a reset can be undone", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await work(student);
  await student.choose("Reset…");
  await student.restart(() => student.press("Reset everything"));
  await student.run("clear; echo keys $(etcdctl get color | wc -l)");
  await student.reads(/^keys 0/);
  await student.restart(() => student.press(/^Undo: /));
  await hasWork(student);
});

test("work in a task that a new edition lacks is exported, and stays in the history", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await work(student);
  await saved(student);
  const edition = JSON.parse(readFileSync(`${SITE}/assets/engine/edition.json`, "utf8"));
  const lab = JSON.parse(readFileSync(`${SITE}/${edition.labs["kill-the-leader"]}`, "utf8"));
  for (const [file, content] of Object.entries(lab.files)) {
    lab.files[file] = btoa(atob(content).replaceAll("survive", "endure"));
  }
  // The path of a lab's file changes with its content.
  edition.labs["kill-the-leader"] = "changed.json";
  /** @type {Record<string, object>} */
  const changed = { "assets/engine/edition.json": edition, "changed.json": lab };
  site.intercept = (path, response) => path in changed && Boolean(response.end(JSON.stringify(changed[path])));
  await student.page.reload();
  assert.match(await student.download(() => student.press("Export it and start over")), /note/);
  await student.waitForPrompt();
  assert.match(await student.download(() => student.choose("Export work")), /color blue/);
});

test("a download that has failed can be repeated", THOROUGH, async (context) => {
  const student = await newStudent(context);
  site.intercept = (path, response) => path.endsWith(".bin") && Boolean(response.destroy());
  await student.page.goto(LAB);
  await student.press("Start the lab");
  await student.sees(".lab-cover", "The download was interrupted");
  site.intercept = () => false;
  await student.press("Try again");
  await student.waitForPrompt();
});

test("the terminal takes a large paste, and text from an input method", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await student.start(LAB);
  // Until the command runs, the terminal brackets a paste for the shell. Ctrl-D would then not be at the start of a line.
  await student.enter("echo ready; cat > large");
  await student.reads(/^ready/);
  await student.paste(`${"x".repeat(99)}\n`.repeat(10_000));
  await student.page.keyboard.press("Control+d");
  await student.waitForPrompt();
  await student.paste("echo $(wc -c < large) ");
  const devtools = await student.page.context().newCDPSession(student.page);
  // While the page is busy, the events queue up, and Enter overtakes the timers from which xterm.js sends syllables.
  await student.page.evaluate(() => {
    const work = () => {
      for (const end = Date.now() + 200; Date.now() < end;);
    };
    document.addEventListener("compositionstart", work, { once: true, capture: true });
  });
  const typed = ["ㅎ하한", "ㄱ그글"].flatMap((steps) => [
    ...[...steps].map((text) => devtools.send("Input.imeSetComposition", { text, selectionStart: 1, selectionEnd: 1 })),
    devtools.send("Input.insertText", { text: steps.slice(-1) }),
  ]);
  const enter = devtools.send("Input.dispatchKeyEvent", { type: "keyDown", key: "Enter", windowsVirtualKeyCode: 13 });
  await Promise.all([...typed, enter]);
  await student.reads(/^1000000 한글/);
});
