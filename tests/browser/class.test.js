// Uses a class as students and an instructor would, with the real server. LABKIT_SHOTS names a folder for pictures.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { launch, serveFolder, TIMEOUT_MS } from "./browser.js";
import { COURSE, serveClass, tokenOf } from "./class-server.js";
import { THOROUGH } from "./depth.js";
import { findings } from "./findings.js";
import { buildBook, labkit } from "./site.js";
import { storeAsReleased } from "./stored.js";
import { Student } from "./student.js";

const LAB = "labs/colors/index.html";
const MARKUP = "<img src=x>";
const DAY_MS = 24 * 60 * 60 * 1000;
const ROSTER = [
  "id,name",
  ...["id1", "id2", "id3", "id4", "id5", "id6", "id7", "id8", "id9", "cut", "half"].map((id) => `${id},Student ${id}`),
].join("\n");

const [browser, room] = await Promise.all([launch(), serveClass({ roster: ROSTER })]);
after(() => Promise.all([browser.close(), room.close()]));

/** @type {Student[]} */
const users = [];
afterEach(async () => {
  const errors = users.splice(0).flatMap(({ errors }) => errors);
  await Promise.all(browser.contexts().map((context) => context.close()));
  assert.deepEqual(errors, []);
});

/** Opens a browser with a storage of its own. @param {import("playwright-core").BrowserContextOptions} [options] */
async function computer(options) {
  const context = await browser.newContext({ viewport: { width: 1366, height: 768 }, ...options });
  const user = new Student(await context.newPage());
  users.push(user);
  return user;
}

/** @param {Student} student @param {string} id */
async function joinAs(student, id) {
  await student.page.goto(await room.linkOf(id));
  await student.press(`Join as Student ${id}`);
  await student.sees(".class-card", `You have joined as Student ${id}`);
}

/** Checks what a person sees. @param {Student} user @param {string} name */
async function look({ page }, name) {
  if (process.env.LABKIT_SHOTS) await page.screenshot({ path: join(process.env.LABKIT_SHOTS, `${name}.png`) });
  assert.deepEqual(await findings(page), [], name);
}

/** @param {string} what @param {() => Promise<unknown>} holds */
async function until(what, holds) {
  for (const end = Date.now() + TIMEOUT_MS; !(await holds()); await sleep(250)) assert.ok(Date.now() < end, what);
}

/** Returns a student's latest version, as the wall fetches it. @param {typeof room} server @param {string} link */
const latestOf = (server, link) => server.ask(server.wall, "GET", `staff/work/${tokenOf(link).slice(0, 16)}/colors`);

/** @param {string} id */
const workOf = async (id) => latestOf(room, await room.linkOf(id));

/** @param {string} id */
const recordsOf = async (id) => room.ask(await room.linkOf(id), "GET", "records/colors");

/** @param {string} id */
const onWall = async (id) => (await room.readWall()).students.find((student) => student.id === id) ?? assert.fail(id);

/** @param {string} id @param {string} text */
const arrives = (id, text) => until(`${text} arrives`, async () => (await workOf(id)).includes(text));

/** @param {Student} student @param {string} key */
async function put(student, key) {
  await student.page.locator(".xterm:visible").first().click();
  await student.run(`etcdctl put ${key} 1`);
}

/** @param {Student} student @param {string} keys */
async function hasKeys(student, keys) {
  await student.waitForPrompt();
  await student.page.locator(".xterm:visible").first().click();
  await student.run('clear; echo keys: $(etcdctl get "" --prefix --keys-only).');
  await student.reads(`keys: ${keys}.`);
}

test("a student joins and works, and the wall and the gradebook show it", async () => {
  const student = await computer();
  await joinAs(student, "id7");
  assert.equal(await student.page.locator(".lab-unavailable").count(), 0);
  await student.start(`${room.url}en/${LAB}`);
  await student.run("etcdctl put sky blue");
  await student.openNextTask();
  await student.sees(".lab-task", "Task 2/4");
  await arrives("id7", "sky blue");
  await student.sees(".class-state", "Saved");
  const points = Number.parseInt(await student.page.locator(".lab-points").innerText(), 10);
  assert.ok(points > 0);
  await until("the wall has the points", async () => (await onWall("id7")).work?.points === points);
  await student.press("Raise your hand");

  const staff = await computer();
  await staff.page.goto(room.wall);
  await staff.sees(".wall-hand", "Student id7");
  await staff.press("Lower the hand");
  assert.equal(await gradeOf(staff, "id7", "colors"), points);
});

test("a page does not start from the work that a newer release has sent", async () => {
  const student = await computer({ serviceWorkers: "block" });
  await joinAs(student, "id8");
  const body = '{"about":{"madeWith":{"labkit":"10.0.0"},"lab":"colors"}}\n{"future":{}}\n';
  await student.page.route("**/class/records/*", (route) => route.fulfill({ body, contentType: "application/jsonl" }));
  await student.page.goto(`${room.url}en/${LAB}`);
  await student.press("Start the lab");
  await student.sees(".lab-cover", /labkit 10\.0\.0.*Continue in your terminal/);
  assert.deepEqual(await student.page.locator(".lab-cover button").allInnerTexts(), ["Try again", "Close"]);
  const saved = `import("${room.url}assets/lab/storage.js").then(async ({ listWork }) => (await listWork()).size)`;
  assert.equal(await student.page.evaluate(saved), 0);
});

test("any page sends the work that release 0.1.0 has left unsent", async () => {
  const sample = await readFile("engine/cli/tests/samples/0.1.0-f5be279c/browser/run-a-pod.labkit.json", "utf8");
  const sending = sample.replaceAll("run-a-pod", "colors");
  const afterReset = JSON.parse(sending);
  Object.assign(afterReset.snapshot, { done: {}, steps: [{ atMs: 1, step: { etcdctl: "put practice 1" } }] });
  afterReset.kept.at = new Date(Date.parse(afterReset.kept.at) + DAY_MS).toISOString();
  const student = await computer();
  await joinAs(student, "id9");
  await storeAsReleased(student.page, "colors", JSON.stringify(afterReset), { path: "/@id9/", sending });
  await student.page.reload();
  await student.sees(".class-list", "Saved");
  await arrives("id9", "practice");
  assert.match(await recordsOf("id9"), /nginx/);
});

test("an unreadable journal does not cost the one before it", async () => {
  const sample = await readFile("engine/cli/tests/samples/0.1.0-f5be279c/browser/run-a-pod.labkit.json", "utf8");
  const sending = sample.replaceAll("run-a-pod", "colors");
  const student = await computer();
  await joinAs(student, "half");
  await storeAsReleased(student.page, "colors", sending.slice(0, 200), { path: "/@half/", sending });
  await student.page.reload();
  await arrives("half", "nginx");
});

test("work is saved after a start without an unreadable journal, which stays in the browser", async () => {
  const journal = '{"kept":{"at":';
  const student = await computer();
  await joinAs(student, "cut");
  await storeAsReleased(student.page, "colors", journal, { path: "/@cut/" });
  await student.page.goto(`${room.url}en/${LAB}`);
  await student.page.locator(".lab-start > button").click();
  assert.equal(await student.download(() => student.press("Export it and start over")), `${journal}\n`);
  await student.waitForPrompt();
  await put(student, "again");
  await arrives("cut", "again");
  await student.sees(".class-state", "Saved");
  const kept = `import("${room.url}assets/lab/storage.js").then(async ({ keyOf, readWork }) =>
    (await readWork(keyOf("colors"))).lines.get("journal/0").line)`;
  assert.equal(await student.page.evaluate(kept), journal);
});

/** Downloads the gradebook, and returns one of its cells. @param {Student} staff @param {string} id @param {string} lab */
async function gradeOf(staff, id, lab) {
  await staff.press("Grades");
  const gradebook = await staff.download(() => staff.press("Download the gradebook"));
  await staff.press("Room");
  const [header, ...rows] = gradebook.split(/\r?\n/);
  const column = header.split(",").findIndex((name) => name.includes(lab));
  return Number(rows.find((row) => row.includes(id))?.split(",")[column] ?? assert.fail(gradebook));
}

test("work follows a student to another computer, merges, and repairs the server", THOROUGH, async () => {
  const [home, campus] = [await computer(), await computer()];
  await joinAs(home, "id1");
  assert.equal(home.page.url(), `${room.url}en/students/class.html`);
  await home.start(`${room.url}en/${LAB}`);
  assert.equal(await home.page.locator(".lab-start input").count(), 0);
  await put(home, "first");
  await arrives("id1", "first");
  assert.equal(JSON.parse(await workOf("id1")).kept.student, "id1");
  await home.sees(".class-state", "Saved");
  assert.equal(await home.page.getByRole("button", { name: "Submit" }).count(), 0);

  await joinAs(campus, "id1");
  await campus.start(`${room.url}en/${LAB}`);
  await put(campus, "second");
  await home.sees(".lab-notice", "You have continued this lab on another computer");
  await arrives("id1", "second");
  await home.press("Continue from there");
  await home.page.locator(".lab-notice", { hasText: "another computer" }).waitFor({ state: "detached" });
  await hasKeys(home, "first second");
  await put(home, "home");
  await arrives("id1", "home 1");

  await put(campus, "campus");
  await arrives("id1", "campus 1");
  await home.sees(".lab-notice", "You have continued this lab on another computer");
  await look(home, "other-computer");
  await campus.page.close();
  await home.page.reload();
  await hasKeys(home, "campus first second");
  assert.match(await recordsOf("id1"), /put -- home 1/);

  await home.sees(".class-state", "Saved");
  const file = join(room.folder, "work", (await onWall("id1")).key, "colors.work.jsonl");
  await truncate(file, 300);
  await arrives("id1", "campus 1");
  assert.match(await recordsOf("id1"), /put -- home 1/);
  assert.match(room.messages(), /colors\.work\.jsonl is damaged/);

  await home.sees(".class-state", "Saved");
  await put(home, "closing");
  // The lab saves in the background.
  await sleep(1000);
  await home.page.close();
  await arrives("id1", "closing");
});

test("work waits for five minutes offline, and another page sends it after a reload", THOROUGH, async () => {
  const student = await computer();
  const { page } = student;
  // The last request of a closing page bypasses the routes below, and would deliver the work early.
  await page.addInitScript(`{
    const send = fetch;
    window.fetch = (url, options) => (options?.keepalive ? Promise.reject(new TypeError()) : send(url, options));
  }`);
  await joinAs(student, "id2");
  await student.start(`${room.url}en/${LAB}`);
  await student.sees(".class-state", "Saved");
  const { assets } = await (await fetch(`${room.url}assets/engine/edition.json`)).json();
  const isStored = async (/** @type {string[]} */ paths) =>
    (await Promise.all(paths.map((path) => caches.match(`/${path}`)))).every(Boolean);
  await until("the book is stored", () => page.evaluate(isStored, assets));
  // The server stores this request, but its reply is lost.
  await page.context().route("**/class/records/**", (route) => route.fetch().then(() => route.abort()));
  await put(student, "before");
  await arrives("id2", "before");
  await page.context().unrouteAll({ behavior: "wait" });
  await page.context().route(`${room.url}class/**`, (route) => route.abort());
  await page.context().setOffline(true);
  await put(student, "offline");
  await student.sees(".class-state", "Waiting to send");
  await page.clock.install();
  await page.reload();
  await hasKeys(student, "before offline");
  await page.clock.runFor("05:00");
  await student.sees(".class-state", "Waiting to send");
  await look(student, "offline");
  await page.context().setOffline(false);
  await page.goto(`${room.url}en/students/class.html`);
  await student.sees(".class-list", "Waiting to send");
  assert.doesNotMatch(await workOf("id2"), /offline/);
  await page.context().unrouteAll();
  await arrives("id2", "offline");
  await student.sees(".class-list", "Saved");
  assert.equal((await onWall("id2")).work?.otherVersions, 0);
});

test("on a shared computer, nobody sends or sees the work of another student", THOROUGH, async () => {
  const student = await computer();
  const { page } = student;
  await student.start(`${room.url}en/${LAB}`);
  await put(student, "guest");
  await student.choose("Stop");
  await joinAs(student, "id3");
  await student.sees(".class-card .notice", "work from before you joined");
  await look(student, "overview");
  await page.context().route("**/class/records/**", (route) => route.abort());
  await student.press("This is my work");
  await student.sees(".class-list", "Waiting to send");

  await page.goto(await room.linkOf("id4"));
  await student.sees(".notice", "already joined as Student id3");
  await student.press("Leave on this computer");
  await student.sees("dialog", "1 lab has not been sent");
  await student.press("Leave");
  await page.getByRole("button", { name: "Join as Student id4" }).waitFor();
  await page.context().unrouteAll();
  await student.press("Join as Student id4");
  await student.sees(".class-card", "You have joined");
  await student.start(`${room.url}en/${LAB}`);
  await put(student, "own");
  await hasKeys(student, "own");
  await student.choose("Stop");
  await page.goto(`${room.url}en/students/class.html`);
  await student.press("Leave on this computer");
  await student.press("Leave");
  await student.sees("main", "Without a link, nothing is sent");
  assert.match(await workOf("id4"), /own 1/);
  assert.equal(await workOf("id3"), "");
  const left = await page.evaluate(`import("../../assets/lab/database.js").then(async ({ transact }) => {
    let keys;
    await transact((store) => { keys = store.getAllKeys(); });
    return JSON.stringify([keys.result, localStorage, sessionStorage]);
  })`);
  assert.doesNotMatch(String(left), /id4|labkit-class/);
  await joinAs(student, "id3");
  await arrives("id3", "guest");
});

test("a revoked link stops sending, and the new link sends what has waited", THOROUGH, async () => {
  const [student, staff] = [await computer(), await computer()];
  await joinAs(student, "id6");
  await student.start(`${room.url}en/${LAB}`);
  const old = await room.linkOf("id6");
  await staff.page.goto(room.wall);
  await staff.press("Students");
  await staff.page.locator(".wall").getByLabel("Search").fill("ID6");
  await staff.press("Student id6");
  await staff.press("Revoke the link…");
  await staff.press("Revoke and make a new link");
  const link = await staff.page.locator("dialog input[readonly]").inputValue();
  await look(staff, "wall-student");
  await student.sees(".class-news", "Your link is no longer valid");
  await put(student, "later");
  await student.choose("Stop");
  await student.page.goto(old);
  await student.sees(".class-card", "This link is not valid");
  await student.page.goto(link);
  await arrives("id6", "later");
});

test(
  "an exam runs on the server's clock from the link to the gradebook, on a computer that is a day wrong",
  THOROUGH,
  async () => {
    const [student, staff] = [await computer({ serviceWorkers: "block" }), await computer()];
    const { page } = student;
    const skew = `{ const now = Date.now; Date.now = () => now() + ${DAY_MS}; }`;
    await page.clock.setSystemTime(Date.now() + DAY_MS);
    await page.context().route("**/engine/wasi.js", async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: skew + (await response.text()) });
    });
    await joinAs(student, "id5");
    /** @param {number} opensSeconds @param {number} closesSeconds */
    const schedule = (opensSeconds, closesSeconds) => {
      const [opens, closes] = [opensSeconds, closesSeconds].map((seconds) => new Date(Date.now() + 1000 * seconds));
      return room.ask(room.wall, "POST", "staff/exam", { lab: "midterm", opens, closes });
    };
    await schedule(600, 1200);
    await page.goto(`${room.url}en/index.html`);
    await student.sees(".class-news", /Opens in 9:\d\d/);
    await look(student, "exam-countdown");

    await staff.page.goto(room.wall);
    await staff.page.getByLabel("Lab", { exact: true }).selectOption("midterm");
    await staff.press("Exam times");
    await look(staff, "wall-exam-times");
    await staff.press("Open now");
    await page.getByRole("link", { name: "Go to the exam" }).click();
    await page.route(/class\/(pulse$|records\/)/, (route) => route.abort());
    await student.press("Start the lab");
    await student.sees(".lab-cover", "has not sent your work in this exam");
    await page.unrouteAll();
    await student.press("Try again");
    await student.sees(".lab-countdown", /^2\d:\d\d left/);
    const offsetMs = await page.workers()[0].evaluate(() => Date.now() - performance.timeOrigin);
    assert.ok(offsetMs >= DAY_MS, "the clock of the lab is wrong, too");
    await student.waitForPrompt();
    await put(student, "a");
    await openTask(student, 2);
    await student.sees("#task-more + p", /kept for \dh/);
    await put(student, "z");
    await openTask(student, 1);
    await hasKeys(student, "a");
    await look(student, "exam-tasks");
    await staff.press("Announce");
    await staff.page.locator("dialog input").fill(`Task 1 needs three keys. ${MARKUP}`);
    await staff.press("Send");
    await student.sees(".class-news", MARKUP);

    await schedule(-60, 240);
    await student.sees(".lab-exam-banner", "Less than 5 minutes");
    await look(student, "exam-five-minutes");
    await look(staff, "wall-exam");
    await staff.press("Exam times");
    await staff.press("Close in one minute");
    await student.sees(".lab-exam-banner", "Less than 1 minute is");
    await staff.press("Find a student");
    await staff.page.locator("dialog").getByRole("button", { name: "Student id5" }).click();
    await staff.press("Link, extra time and more…");
    await staff.page.getByLabel("Extra minutes in exams").fill("10");
    await staff.press("Set the extra time");
    await student.sees(".lab-countdown", /^10:\d\d left/);
    await student.sees(".lab-notice", "more time");

    await schedule(-1200, -600 + 15);
    await student.sees(".lab-countdown", /^0:0[1-4] left/);
    await student.enter("etcdctl put b 1");
    await student.sees("dialog", "The class server has your work");
    await look(student, "exam-end");
    await student.press("Close");
    await put(student, "c");
    await student.sees(".lab-exam-banner", "does not count");

    await staff.page.reload();
    assert.equal(await gradeOf(staff, "id5", "midterm"), 27);
    await staff.page.getByLabel("Lab", { exact: true }).selectOption("midterm");
    await staff.sees("h1", "Midterm");
    const copy = await openCopy(staff, "id5");
    await hasKeys(copy, "a b");

    const exam = () => staff.page.request.get(`${room.url}class/exam/midterm/`).then((reply) => reply.status());
    assert.equal(await exam(), 200);
    await staff.page.getByLabel("More").click();
    await staff.press("Close the wall");
    await until("the exam is closed to this browser", async () => (await exam()) === 401);
  },
);

/** @param {Student} student @param {number} number */
async function openTask(student, number) {
  await student.page
    .locator(".lab-exam-tasks")
    .getByRole("button", { name: String(number) })
    .click();
  await student.sees(".lab-task", `Task ${number}/2`);
  await student.page.locator(".lab-exam-tasks:not([aria-busy])").waitFor();
  await student.waitForPrompt();
}

/** @param {Student} staff @param {string} name */
async function openCopy({ page }, name) {
  const [tab] = await Promise.all([
    page.context().waitForEvent("page"),
    page.locator(".wall-lanes .wall-student", { hasText: name }).first().click(),
  ]);
  return new Student(tab);
}

test("an exam without a server warns, and ends clearly", THOROUGH, async (context) => {
  const home = await mkdtemp(join(tmpdir(), "labkit-"));
  context.after(() => rm(home, { recursive: true }));
  const words = ["pack", "midterm", "--exam", "--minutes", "2", "--course", COURSE, "--out", join(home, "handout")];
  execFileSync(labkit, words, { env: { HOME: home, PATH: process.env.PATH }, stdio: "pipe" });
  await buildBook(join(home, "handout/labs"), join(home, "book"));
  const site = await serveFolder(join(home, "book"));
  context.after(() => site.close());
  const student = await computer();
  await student.page.goto(`${site.url}en/labs/midterm/index.html`);
  await student.page.getByLabel("Student ID").fill("id1");
  await student.press("Start the lab");
  await student.waitForPrompt();
  await student.sees(".lab-exam-banner", "Less than 5 minutes");
  await put(student, "a");
  const skipMinute = () =>
    student.page.workers()[0].evaluate("{ const now = Date.now; Date.now = () => now() + 60000; }");
  await skipMinute();
  await student.sees(".lab-exam-banner", "Less than 1 minute is");
  await skipMinute();
  await student.sees("dialog", "Time is up");
  await look(student, "exam-end-without-server");
  await student.press("Submit your work");
  await student.sees("dialog", "only what you did in time");
  assert.match(await student.download(() => student.press("Download submission.yaml")), /a 1/);
});

test("the wall shows a workshop of 30 and of 300", THOROUGH, async (context) => {
  const workshop = await serveClass();
  context.after(workshop.close);
  const student = await computer();
  await student.page.goto(workshop.join);
  await student.page.getByLabel("Your name").fill(MARKUP);
  await look(student, "join");
  await student.press("Join the class");
  const own = await student.page.locator(".class-card input[readonly]").inputValue();
  await student.start(`${workshop.url}en/${LAB}`);
  // The scripted students send the records of this one.
  /** @type {string[]} */
  const stages = [];
  /** @param {string} command @param {string} seen @param {RegExp} saved */
  const record = async (command, seen, saved) => {
    await student.run(command);
    await student.sees(".lab-task", seen);
    await until(command, async () => saved.test(await latestOf(workshop, own)));
    stages.push(await workshop.ask(own, "GET", "records/colors"));
  };
  await record("etcdctl put sky red", "Task 1/4", /sky red/);
  await record(`etcdctl put sky blue; labkit next; labkit answer revision '${MARKUP}'`, "Task 2/4", /"wrong":\[.*img/);
  await record("labkit answer revision 1", "Task 2/4", /"wrong":\[[^\]]*"1"/);
  await record("labkit answer revision 2; labkit next", "Task 3/4", /"tasks":\[\d+(,\d+){2}\]/);
  await record("etcdctl put sky black; labkit next", "Task 4/4", /"tasks":\[\d+(,\d+){3}\]/);
  await record("etcdctl put grass green; labkit check", "All done", /("done":true.*){4}/);
  await student.run("clear");
  await student.press("No, never.");
  await student.press("Raise your hand");

  const staff = await computer({ viewport: { width: 1920, height: 1080 } });
  const { page } = staff;
  await page.goto(workshop.wall);
  await staff.sees(".wall-hand", MARKUP);
  await staff.sees(".wall-bar", /2\. No, never\.1$/);
  assert.equal(page.url(), `${workshop.url}en/students/class.html`);
  await look(student, "hand");
  await staff.press("Lower the hand");
  await student.page.locator(".class-controls [aria-pressed=false]").waitFor();
  const copy = await openCopy(staff, MARKUP);
  await hasKeys(copy, "grass sky");
  await Promise.all([copy.page.close(), student.page.close()]);

  /** @type {string[]} */
  const links = [];
  for (const size of [30, 300]) {
    while (links.length < size - 1) links.push(await addParticipant(workshop, links.length, stages));
    for (const [language, colorScheme] of /** @type {const} */ ([
      ["en", "light"],
      ["ko", "dark"],
    ])) {
      await Promise.all(links.map((link, index) => pulseOf(workshop, link, index)));
      await page.emulateMedia({ colorScheme });
      await page.goto(`${workshop.url}${language}/students/class.html`);
      await staff.sees(".wall-figures", `/ ${size}`);
      await look(staff, `wall-${size}-${language}`);
      assert.equal(await page.locator(".wall-lanes .wall-student").count(), size);
      for (const part of [".wall-lanes", ".wall-panels"]) {
        assert.ok(await page.locator(part).evaluate((all) => all.scrollHeight <= all.clientHeight), `${part} fits`);
      }
    }
  }
  await page.goto(`${workshop.url}en/students/class.html`);
  await staff.sees(".wall-panels .stuck", "You know the revision after the first write");
  await staff.sees(".wall-panels .wrong", MARKUP);
  assert.equal(await page.locator(".wall-bar").count(), 2, "the votes of both languages are added up");
  assert.equal(await page.locator(".wall img").count(), 0);
  await staff.press("Hide names");
  assert.doesNotMatch(await page.locator(".wall").innerHTML(), /Participant|참가자/);
  await look(staff, "wall-300-hidden");
  await staff.press("Show all, large");
  await look(staff, "wall-votes");
  await staff.press("Close");
  await staff.press("Link to join");
  await staff.sees(".wall-link", /:\d+\/\w{3}-\w{3}$/);
  await page.locator(".wall-join img").evaluate((/** @type {HTMLImageElement} */ image) => image.decode());
  await look(staff, "wall-join");
  await staff.press("Close");
  await staff.press("Hide names");
  await page.setViewportSize({ width: 390, height: 850 });
  await look(staff, "wall-phone");
  await page.context().setOffline(true);
  await staff.sees(".wall-problem", "out of date");
});

/**
 * Adds a scripted student, and returns the link. Every eighth one is stuck.
 * @param {typeof room} workshop @param {number} index @param {string[]} stages
 */
async function addParticipant(workshop, index, stages) {
  const name = `${index % 3 === 0 ? "참가자" : "Participant"} ${index + 1}`;
  const link = `#join=${JSON.parse(await workshop.ask(workshop.join, "POST", "join", { name })).token}`;
  const records = stages[[2, 3, 0, 3, 1, 4, 5, 2, 3, 4, -1][index % 11]];
  if (records) await workshop.ask(link, "POST", "records/colors", records);
  if (!records || index % 8 !== 0) return link;
  // The server reads a student's files again when the link changes, and takes their times from there.
  const { key } = (await workshop.readWall()).students.find(({ id }) => id === name) ?? assert.fail();
  const file = join(workshop.folder, "work", key, "colors.work.jsonl");
  const received = `"received":"${new Date(Date.now() - 7 * 60_000).toISOString()}"`;
  await writeFile(file, (await readFile(file, "utf8")).replace(/"received":"[^"]+"/g, received));
  return JSON.parse(await workshop.ask(workshop.wall, "POST", "staff/revoke", { key })).link;
}

/** @param {typeof room} workshop @param {string} link @param {number} index */
function pulseOf(workshop, link, index) {
  const choice = ["1. Yes, always.", "2. No, never.", "2. 바꾸지 않습니다.", "2. No, never."][index % 4];
  const vote = { quiz: `${LAB}#1`, question: "Does a read change the revision?", choice };
  return workshop.ask(link, "POST", "pulse", { lab: "colors", hand: index % 23 === 2, vote });
}
