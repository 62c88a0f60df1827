// Work outside a running lab: scores and backups, lost work, the offline book, links to work, and a lab in a frame.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { deflateSync, inflateSync } from "node:zlib";
import axe from "axe-core";
import { unzipSync } from "fflate";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { pageOf, SITE } from "./site.js";
import { storeAsReleased, storedWork, waitUntilStored } from "./stored.js";
import { Student } from "./student.js";

const [browser, site] = await Promise.all([launch(), serveFolder(SITE)]);
after(() => {
  site.close();
  return browser.close();
});

const NAME = "kill-the-leader";
const LAB = `${site.url}en/${pageOf(`session-2/${NAME}`)}`;
const MY_WORK = `${site.url}en/students/my-work.html`;
const SCORE = `labkit-progress:/course/:${NAME}`;
/** Its numbers are too large for JavaScript. */
const EXPORT = (await readFile(`engine/cli/tests/samples/0.1.0-2718534/browser/${NAME}.labkit.json`, "utf8")).trim();
const DIGEST = EXPORT.match(/"digest":(\d{17,})/)?.[1] ?? assert.fail("the sample has a large digest");
const SAVED = EXPORT.replace('"20260001"}', '"20260001","secret":18446744073709551615}').replace(
  '"files":{',
  '"files":{".kube/config":{"mode":384,"base64":"a2V5"},',
);

/** The work of one student. In the link and the export, the pod `web` runs, and notes.txt says "my note". */
const RELEASED = "engine/cli/tests/samples/0.1.0-f5be279c/browser";
const RELEASED_LAB = `${site.url}en/${pageOf("session-0/run-a-pod")}`;
const NEWER = EXPORT.replace('"snapshot":{', '"snapshot":{"madeWith":{"labkit":"10.0.0","build":"0123456789ab"},');

/** @param {string | Buffer} text */
const linkTo = (text) => `${LAB}#copy=${deflateSync(text).toString("base64url")}`;

/** @param {import("node:test").TestContext} context @param {"allow" | "block"} [serviceWorkers] */
async function newStudent(context, serviceWorkers = "block") {
  const tabs = await browser.newContext({ serviceWorkers, viewport: { width: 1366, height: 657 } });
  const student = new Student(await tabs.newPage());
  context.after(async () => {
    site.intercept = () => false;
    await tabs.close();
    assert.deepEqual(student.errors, []);
  });
  return student;
}

/** Fills the storage as release 0.1.0 did, and opens Today. @param {Student} student @param {Record<string, string>} local @param {Record<string, string>} work */
async function seed({ page }, local, work = {}) {
  await page.goto(MY_WORK);
  await page.locator(".work-state").first().waitFor({ state: "attached" });
  await page.evaluate((local) => void Object.assign(localStorage, local), local);
  for (const [lab, journal] of Object.entries(work)) await storeAsReleased(page, lab, journal);
  await page.reload();
  await page.getByText("All labs", { exact: true }).click();
}

/** Returns all that the site has stored, except for the owners of the work and what Today derives. @param {Student} student */
async function storage({ page }) {
  const entries = await page.evaluate(() => Object.entries(localStorage));
  const local = Object.fromEntries(entries.filter(([key]) => !/^labkit-students:|:(record$|today:)/.test(key)));
  return { local, work: await storedWork(page) };
}

/** @param {Student} student @param {string} label */
async function fileOf(student, label) {
  const [download] = await Promise.all([student.page.waitForEvent("download"), student.press(label)]);
  return { name: download.suggestedFilename(), mimeType: "text/plain", buffer: await readFile(await download.path()) };
}

/** @param {Student} student @param {string | Awaited<ReturnType<typeof fileOf>>} file */
const upload = ({ page }, file) => page.locator(".my-work [type=file]").setInputFiles(file);

/** @param {Student} student */
async function isAccessible({ page }) {
  await page.evaluate(axe.source);
  /** @type {import("axe-core").AxeResults} */
  const { violations } = await page.evaluate("axe.run({ resultTypes: ['violations'] })");
  const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
  assert.deepEqual(
    serious.flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id}: ${target}`)),
    [],
  );
}

/** @param {Student} student @param {Parameters<typeof upload>[1]} file */
async function importWork(student, file) {
  const [chooser] = await Promise.all([student.page.waitForEvent("filechooser"), student.choose("Import work…")]);
  await chooser.setFiles(file);
}

/** @param {Student} student */
async function hasReleasedWork(student) {
  await student.sees(".lab-points", "3 / 10");
  await student.waitForPrompt();
  await student.page.locator(".xterm").click();
  await student.run("cat notes.txt; kubectl get pods");
  await student.reads(/^my note/);
  await student.reads(/^web +1\/1 +Running/);
}

/** @param {Student} student */
async function restoreReleasedBackup(student) {
  await seed(student, {});
  await upload(student, `${RELEASED}/kim-backup-2026-12-31.json`);
  await student.sees(".work-status", "labs were restored");
}

test("a link of release f5be279c opens its copy", async (context) => {
  const student = await newStudent(context);
  const link = new URL(await readFile(`${RELEASED}/link.txt`, "utf8"), site.url);
  await student.page.goto(RELEASED_LAB + link.hash);
  await hasReleasedWork(student);
});

test("a lab continues from a backup of release f5be279c, and imports an export of it", async (context) => {
  const student = await newStudent(context);
  await restoreReleasedBackup(student);
  assert.equal(await student.page.getByLabel("Student ID").inputValue(), "kim");
  await student.sees(".work-drills li", "Drill 42");
  await student.page.locator(".today-topics li").first().waitFor();
  await student.start(RELEASED_LAB);
  await student.sees(".lab-points", "10 / 10");
  await importWork(student, `${RELEASED}/run-a-pod.labkit.json`);
  await hasReleasedWork(student);
});

test("a program and a drill continue from a backup of release f5be279c", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await restoreReleasedBackup(student);
  await student.start(`${site.url}en/${pageOf("session-8/write-a-controller")}`);
  await student.sees(".lab-points", /\b2 \/ 24/);
  await student.start(`${site.url}en/drills.html?drill=42`);
  await student.press("Explanation");
  await student.sees(".drill-explanation", "Cause: ");
});

test("a link and a backup of release 02971a1e open their work", THOROUGH, async (context) => {
  const samples = "engine/cli/tests/samples/0.2.0-02971a1e/browser";
  const lab = `${site.url}en/${pageOf("session-9/share-a-pod")}`;
  const student = await newStudent(context);
  const link = new URL(await readFile(`${samples}/link.txt`, "utf8"), site.url);
  await student.page.goto(lab + link.hash);
  await student.sees(".lab-points", /\b5 \/ 17/);
  await student.waitForPrompt();
  await student.page.locator(".xterm").click();
  await student.run("cat notes.txt");
  await student.reads(/^my note/);

  await seed(student, {});
  await upload(student, `${samples}/kim-backup-2027-01-03.json`);
  await student.sees(".work-status", "restored");
  assert.equal(await student.page.getByLabel("Student ID").inputValue(), "kim");
  assert.match((await storage(student)).local["labkit-progress:/course/:share-a-pod"], /^17 17 /);
  await student.start(lab);
  await student.sees(".lab-points", /\b0 \/ 17/);
});

test("Today refuses an export and a backup of a newer release, and changes nothing", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await seed(student, {}, { [NAME]: SAVED });
  const before = await storage(student);
  const backup = JSON.parse((await fileOf(student, "Make a backup")).buffer.toString());
  assert.match(backup.madeWith.labkit, /^\d+\.\d+\.\d+/);
  backup.labs[NAME].work = NEWER;
  for (const [name, text] of [
    ["export.json", NEWER],
    ["backup.json", JSON.stringify(backup)],
    ["other-format.json", JSON.stringify({ apiVersion: "labkit.dev/v2", madeWith: { labkit: "10.0.0" } })],
  ]) {
    await upload(student, { name, mimeType: "application/json", buffer: Buffer.from(text) });
    await student.sees(".work-status.failed", `${name} is from labkit 10.0.0`);
    assert.deepEqual(await storage(student), before);
  }
});

test("a backup takes a journal that was set aside to another browser", async (context) => {
  const journal = '{"kept":{"at":';
  const student = await newStudent(context);
  await seed(student, {}, { [NAME]: journal });
  await student.page.goto(LAB);
  await student.page.locator(".lab-start > button").click();
  await student.download(() => student.press("Export it and start over"));
  await waitUntilStored(student.page, /^(?!.*\{"kept":\{"at":\n).*"entry"/s);
  await seed(student, {});
  const backup = await fileOf(student, "Make a backup");

  const moved = await newStudent(context);
  await seed(moved, {});
  await upload(moved, backup);
  await moved.sees(".work-status", "1 lab was restored");
  await upload(moved, backup);
  await moved.sees(".work-status", "1 lab is unchanged");
  const { labs } = JSON.parse((await fileOf(moved, "Make a backup")).buffer.toString());
  assert.deepEqual(labs[NAME].damagedJournals, [journal]);
  assert.doesNotMatch(labs[NAME].work, /\{"kept":\{"at":\n/);
});

test("a lab refuses the stored work of a newer release, and keeps it", async (context) => {
  const student = await newStudent(context);
  await seed(student, {}, { [NAME]: NEWER });
  await student.page.goto(LAB);
  await student.press("Continue the lab");
  await student.sees(".lab-cover", "10.0.0");
  assert.deepEqual((await storage(student)).work, [`${NEWER}\n`]);
});

test("a lab refuses to import the work of a newer release, and keeps its own", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await student.start(LAB);
  await student.run("etcdctl put color blue");
  await importWork(student, { name: "newer.json", mimeType: "application/json", buffer: Buffer.from(NEWER) });
  await student.sees(".lab-notice", "10.0.0");
  assert.match(await student.download(() => student.choose("Export work")), /color blue/);
});

test("a second student in a browser does not get the work of the first one", async (context) => {
  const student = await newStudent(context);
  await seed(student, {}, { [NAME]: SAVED });
  const field = student.page.getByLabel("Student ID");
  /** @param {string} id */
  const enter = (id) => field.fill(id).then(() => field.blur());
  /** @param {string} id */
  const change = (id) => Promise.all([student.page.waitForEvent("load"), enter(id)]);
  await enter("20260001");
  await change("lee");
  await student.press("Download the whole course");
  await student.sees(".work-status", /no .*work/i);
  await change("20260001");
  const zip = await fileOf(student, "Download the whole course");
  assert.deepEqual(Object.keys(unzipSync(zip.buffer)), [`${NAME}.labkit.json`]);
});

test("the download has the student's name and the exports, and restores the work", async (context) => {
  const student = await newStudent(context);
  await seed(student, {}, { [NAME]: SAVED, [`other-book/${NAME}`]: SAVED });
  await student.press("Download the whole course");
  await student.sees(".work-status", "Enter your student ID");
  await student.page.getByLabel("Student ID").fill("a/kim");
  const zip = await fileOf(student, "Download the whole course");
  const files = unzipSync(zip.buffer);
  assert.deepEqual([zip.name, Object.keys(files)], ["a_kim.zip", [`${NAME}.labkit.json`]]);
  const exported = Buffer.from(files[`${NAME}.labkit.json`]).toString();
  assert.match(SAVED, /"secret".*\.kube/);
  assert.doesNotMatch(exported, /secret|\.kube/);
  assert.ok(exported.includes(DIGEST));
  assert.deepEqual({ ...JSON.parse(exported), history: "" }, { ...JSON.parse(EXPORT), history: "" });
  await student.sees(".work-state", "Student ID: 20260001");
  await isAccessible(student);

  const other = await newStudent(context);
  await seed(other, {});
  await upload(other, zip);
  await other.sees(".work-status", "1 lab was restored");
  assert.deepEqual((await storage(other)).work, [JSON.parse(exported).history]);
});

test("a backup restores everything, and asks before it adds the work of another ID", THOROUGH, async (context) => {
  const [student, other] = [await newStudent(context), await newStudent(context)];
  const local = {
    [SCORE]: "7 10 1700000000000",
    "labkit-progress:/course/:drill-3": "0 4 1700000000001 1",
    [`labkit:/course/${NAME}:drafts`]: '[["a.yaml",{"text":"half"}]]',
    "labkit-student:/course/": "20260001",
  };
  await seed(student, local, { [NAME]: SAVED, "": SAVED.replaceAll(NAME, "playground") });
  const backup = await fileOf(student, "Make a backup");
  await seed(other, {});
  const damaged = backup.buffer.toString().replace('\\"half\\"', "7");
  await upload(other, { ...backup, buffer: Buffer.from(damaged) });
  await other.sees(".work-status", "it is damaged");
  assert.deepEqual(await storage(other), { local: {}, work: [] });
  await upload(other, backup);
  await other.sees(".work-status", "3 labs were restored");
  const restored = await storage(other);
  assert.deepEqual(restored.local, local);
  assert.deepEqual(
    restored.work.map((lines) => lines.includes(DIGEST)),
    [true, true],
  );

  await seed(other, { [SCORE]: "9 10 1800000000000", "labkit-student:/course/": "lee" });
  const newer = await storage(other);
  await upload(other, backup);
  await other.sees("dialog", /20260001.*lee/);
  await isAccessible(other);
  await other.page.keyboard.press("Enter");
  await other.sees(".work-status", "Nothing was changed");
  await upload(other, backup);
  await other.press("This is my work");
  await other.sees(".work-status", "3 labs are unchanged");
  assert.deepEqual(await storage(other), newer);
});

test("a backup is merged with the work that the browser has", THOROUGH, async (context) => {
  const [home, school] = [await newStudent(context), await newStudent(context)];
  await home.start(RELEASED_LAB);
  await home.run("echo home > note; kubectl run web --image=nginx");
  await home.sees(".lab-points", "1 / 10");
  await waitUntilStored(home.page, /"points":1/);
  await home.page.goto(MY_WORK);
  await school.start(RELEASED_LAB);
  await school.run("echo school > note; kubectl run other --image=nginx");
  await waitUntilStored(school.page, /kubectl run other/);
  await school.page.goto(MY_WORK);
  await upload(school, await fileOf(home, "Make a backup"));
  await school.sees(".work-status", "1 lab was restored");
  await school.sees(".session li", "1 / 10");
  await school.page.goto(RELEASED_LAB);
  await school.waitForPrompt();
  await school.run("echo $(cat note note.restored) $(kubectl get pods -o name)");
  await school.reads(/^school home pod\/other/);
  await school.press("History");
  await school.sees(".lab-attempts button", /kubectl run web.*Counts/);
});

test("a backup keeps its files in a browser that has lost its storage and begun again", THOROUGH, async (context) => {
  const student = await newStudent(context);
  /** @param {string} text */
  const writeNote = async (text) => {
    await student.start(RELEASED_LAB);
    await student.run(`echo ${text} > note; kubectl run ${text} --image=nginx`);
    await waitUntilStored(student.page, new RegExp(`kubectl run ${text}`));
    await student.page.goto(MY_WORK);
  };
  await writeNote("old");
  const backup = await fileOf(student, "Make a backup");
  await student.page.evaluate(
    () => new Promise((resolve) => indexedDB.deleteDatabase("labkit").addEventListener("success", resolve)),
  );
  await writeNote("new");
  await upload(student, backup);
  await student.sees(".work-status", "1 lab was restored");
  await student.page.goto(RELEASED_LAB);
  await student.waitForPrompt();
  await student.run("echo $(cat note note.restored)");
  await student.reads(/^new old/);
});

test("an import asks before it adds the work of another student", THOROUGH, async (context) => {
  const [friend, student] = [await newStudent(context), await newStudent(context)];
  await seed(friend, { "labkit-student:/course/": "kim" });
  await friend.start(RELEASED_LAB);
  await friend.run("kubectl run web --image=nginx");
  await friend.sees(".lab-points", "1 / 10");
  const buffer = Buffer.from(await friend.download(() => friend.choose("Export work")));
  await seed(student, { "labkit-student:/course/": "lee" });
  await student.start(RELEASED_LAB);
  await importWork(student, { name: "work.json", mimeType: "application/json", buffer });
  await student.sees("dialog", /kim.*lee/);
  await student.press("Cancel");
  await student.run("kubectl get pods");
  await student.reads("No resources found");
  await importWork(student, { name: "work.json", mimeType: "application/json", buffer });
  await student.press("This is my work");
  await student.sees(".lab-points", "1 / 10");
});

test("the download names a lab whose work is unreadable, and has the others", THOROUGH, async (context) => {
  const student = await newStudent(context);
  await seed(student, { "labkit-student:/course/": "kim" }, { [NAME]: SAVED, "run-a-pod": "{" });
  const zip = await fileOf(student, "Download the whole course");
  assert.deepEqual(Object.keys(unzipSync(zip.buffer)), [`${NAME}.labkit.json`]);
  await student.sees(".work-status.failed", "run-a-pod is not in the file");
});

/** @param {Student} student */
async function skipTask(student) {
  await student.pressInTask("Skip this task…");
  await student.press("Skip the task");
  await student.sees(".lab-task", "Task 2/");
}

test("lost work is reported and keeps its score, and the risk is mentioned once", THOROUGH, async (context) => {
  const student = await newStudent(context);
  const { page } = student;
  await student.start(LAB);
  await student.sees(".lab-points", "/");
  assert.equal(await page.locator(".lab-risk").count(), 0);
  await skipTask(student);
  await page.locator(".lab-risk", { hasText: "may delete" }).scrollIntoViewIfNeeded();
  await page.waitForFunction(() => Object.keys(localStorage).some((key) => key.startsWith("labkit-warned")));
  const pointsMax = (await storage(student)).local[SCORE].split(" ")[1];
  await page.goto(MY_WORK);
  await page.evaluate(
    () => new Promise((resolve) => indexedDB.deleteDatabase("labkit").addEventListener("success", resolve)),
  );
  await seed(student, { [SCORE]: `9 ${pointsMax} 1` });
  await student.sees(".work-state", "Work is gone");
  await page.goto(`${site.url}en/index.html`);
  await student.sees("a.begin", /Start lab .* again/);
  await page.goto(LAB);
  await student.sees(".notice.warning", "no longer in this browser");
  await student.press("Start the lab");
  await skipTask(student);
  assert.equal(await page.locator(".lab-risk").count(), 0);
  await page.goto(MY_WORK);
  await student.sees(".work-latest li", new RegExp(`Score of lost work.*9 / ${pointsMax}`));
});

test(
  "a link opens a copy that stores nothing and cannot be submitted, also without a secure context",
  THOROUGH,
  async (context) => {
    const [student, friend] = [await newStudent(context), await newStudent(context)];
    for (const { page } of [student, friend]) {
      await page.addInitScript(
        "for (const name of ['clipboard', 'storage', 'serviceWorker']) delete Navigator.prototype[name]",
      );
    }
    await seed(student, { "labkit-student:/course/": "<b>kim" });
    await student.start(LAB);
    await student.run("etcdctl put color blue; echo sky > note");
    await student.choose("Copy a link");
    await student.sees("dialog", "on the clipboard");
    const link = await student.page.getByLabel("Link", { exact: true }).inputValue();
    assert.doesNotMatch(
      inflateSync(Buffer.from(link.split("=")[1], "base64url")).toString(),
      /"secret"|\.kube|"history"/,
    );
    await student.page.close();

    const drafts = { [`labkit:/course/${NAME}:drafts`]: '[["note",{"text":"own"}]]' };
    await seed(friend, { [SCORE]: "7 10 1", "labkit-student:/course/": "lee", ...drafts }, { [NAME]: SAVED });
    const before = await storage(friend);
    // Only the part after the # changes.
    await friend.page.goto(LAB);
    await friend.page.evaluate((link) => location.assign(link), link);
    await friend.waitForPrompt();
    await friend.sees(".lab-bench .lab-copy", "<b>kim");
    await friend.run("clear; echo $(etcdctl get color --print-value-only) $(cat note); labkit student park");
    await friend.reads(/^blue sky/);
    await friend.page.locator(".lab-task").click();
    assert.equal(friend.page.url(), link);
    assert.equal(await friend.page.locator("button:not([hidden])", { hasText: /^(Submit|Export work)$/ }).count(), 0);
    await isAccessible(friend);
    await friend.page.locator(".xterm").click();
    await friend.enter("labkit submit");
    await friend.sees("dialog", "cannot be submitted");
    assert.deepEqual(await storedWork(friend.page), []);
    await friend.page.goto(MY_WORK);
    assert.deepEqual(await storage(friend), before);
  },
);

test("a bad link gets a message", THOROUGH, async (context) => {
  const student = await newStudent(context);
  for (const [link, message] of [
    [linkTo(EXPORT).slice(0, -3), "damaged"],
    [`${LAB}#copy=%`, "damaged"],
    [linkTo("null"), "damaged"],
    [linkTo(EXPORT.replaceAll(NAME, "other")), "another lab"],
    [linkTo(Buffer.alloc(64 << 20)), "too much data"],
  ]) {
    await student.page.goto("about:blank");
    await student.page.goto(link);
    await student.sees(".notice.failed", message);
  }
});

test("after one button, the root, unvisited pages and labs work without the server", THOROUGH, async (context) => {
  const student = await newStudent(context, "allow");
  await student.page.goto(MY_WORK);
  await student.press("Keep the book for offline use");
  await student.sees(".work-status", "The whole book is stored");
  site.intercept = (_, response) => Boolean(response.destroy());
  await student.page.goto(site.url);
  await student.page.waitForURL(/en\/index\.html$/);
  await student.page.goto(`${site.url}ko/students/faults.html?search=etcd`);
  await student.sees(".search li", "etcd");
  await student.start(LAB);
});

test("a frame shows one lab in a page of another origin", THOROUGH, async (context) => {
  const [student, blog] = [await newStudent(context), await serveFolder(SITE)];
  context.after(blog.close);
  const manual = await readFile("book/src/en/publishers/hosting.md", "utf8");
  const sandbox = manual.match(/allow-scripts[^`]*/)?.[0];
  const html = manual
    .match(/<iframe.*<\/iframe>/s)?.[0]
    .replace('src="https://example.org/book/', `sandbox="${sandbox}" src="${site.url}`);
  blog.intercept = (_, response) => Boolean(response.writeHead(200, { "Content-Type": "text/html" }).end(html));
  await student.page.goto(blog.url.replace("127.0.0.1", "localhost"));
  const frame = student.page.frameLocator("iframe");
  await frame.getByRole("button", { name: "Start the lab" }).click();
  await frame.getByRole("button", { name: "Skip this task…" }).click();
  await frame.getByRole("button", { name: "Skip the task" }).click();
  await frame.getByText("inside another page").waitFor();
  assert.equal(await frame.locator(".site-header, #book-contents, .pager").filter({ visible: true }).count(), 0);
  await frame.getByRole("button", { name: "Submit" }).click();
  const submission = await student.download(() =>
    frame.getByRole("button", { name: "Download submission.yaml" }).click(),
  );
  assert.match(submission, /lab: kill-the-leader/);
});
