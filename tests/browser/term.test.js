// Runs a term from the wall, as an instructor, an assistant and a student would. LABKIT_SHOTS names a folder for pictures.

import assert from "node:assert/strict";
import { appendFile, cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, afterEach, test } from "node:test";
import { launch } from "./browser.js";
import { COURSE, serveClass } from "./class-server.js";
import { THOROUGH } from "./depth.js";
import { findings } from "./findings.js";
import { Student } from "./student.js";

const MARKUP = "<img src=x>";
const ROSTER = `id,name,section\nid1,Ada ${MARKUP},A\nid2,Grace,B\n`;
const WRITTEN_CHECK = "      - { id: why, title: Why etcd?, points: 0, answer: { id: why, instructorPoints: 5 } }\n";

const course = await mkdtemp(join(tmpdir(), "labkit-"));
await cp(COURSE, course, { recursive: true });
// The check joins the last task.
await appendFile(join(course, "colors/lab.yaml"), WRITTEN_CHECK);
const browser = await launch();
after(() => Promise.all([browser.close(), rm(course, { recursive: true })]));

/** @type {Student[]} */
const users = [];
afterEach(async () => {
  const errors = users.splice(0).flatMap(({ errors }) => errors);
  await Promise.all(browser.contexts().map((context) => context.close()));
  assert.deepEqual(errors, []);
});

/** Opens a link in a browser with a storage of its own. @param {string} link */
async function open(link) {
  const context = await browser.newContext({ viewport: { width: 1366, height: 768 }, serviceWorkers: "block" });
  const user = new Student(await context.newPage());
  users.push(user);
  await user.page.goto(link);
  return user;
}

/** Checks what a person sees. @param {Student} user @param {string} name */
async function look({ page }, name) {
  if (process.env.LABKIT_SHOTS) await page.screenshot({ path: join(process.env.LABKIT_SHOTS, `term-${name}.png`) });
  assert.equal(await page.locator("img[src=x]").count(), 0, name);
  assert.deepEqual(await findings(page), [], name);
}

/** Presses a button, and waits until its dialog has closed. @param {Student} user @param {string} name */
async function confirm(user, name) {
  await user.press(name);
  await user.page.locator("dialog").waitFor({ state: "detached" });
}

/** @param {Student} staff @param {string | Buffer} roster */
async function uploadRoster(staff, roster) {
  await staff.press("Students");
  const [chooser] = await Promise.all([staff.page.waitForEvent("filechooser"), staff.press("Upload a roster…")]);
  await chooser.setFiles({ name: "roster.csv", mimeType: "text/csv", buffer: Buffer.from(roster) });
}

/** @param {Student} staff @param {string} due */
async function setDeadline(staff, due) {
  await staff.press("Deadlines");
  await staff.page.getByRole("row", { name: "Keys and revisions" }).getByRole("button").click();
  await staff.page.getByLabel("Deadline", { exact: true }).fill(due);
}

test("the preview of a roster names a guessed encoding", async (context) => {
  const room = await serveClass({ course });
  context.after(room.close);
  const staff = await open(room.wall);
  await uploadRoster(staff, Buffer.from("id,name\n1,Jürgen Müller\n", "latin1"));
  await staff.sees("dialog", "guessed its encoding: windows-1252");
});

test("a term runs from the roster to a released grade and a make-up", THOROUGH, async (context) => {
  const room = await serveClass({ course });
  context.after(room.close);
  const staff = await open(room.wall);
  await uploadRoster(staff, ROSTER);
  await staff.sees("dialog", "New: 2");
  await confirm(staff, "Use this roster");
  await staff.sees(".term-table", MARKUP);
  const links = await staff.download(() => staff.press("Download the links"));
  await staff.press("Assistants…");
  await staff.page.getByLabel("Name", { exact: true }).fill("Kim");
  await staff.press("Add an assistant");
  const assistantLink = await staff.page.locator("dialog input[readonly]").inputValue();
  await staff.press("Close");
  await setDeadline(staff, "2099-03-01T23:59");
  await confirm(staff, "Save");

  const student = await open(links.match(/^id1,.*,(http\S+)/m)?.[1] ?? assert.fail(links));
  await student.press(/^Join as Ada/);
  await student.sees(".class-grades", "Due");
  await student.start(`${room.url}en/labs/colors/index.html`);
  await student.run("etcdctl put sky blue; labkit next; labkit answer revision 2; labkit next");
  await student.run(`etcdctl put sky black; labkit next; labkit answer why 'It is consistent. ${MARKUP}'`);
  await student.choose("Stop");
  await student.page.goto(`${room.url}en/students/class.html`);
  await student.sees(".class-list", "Saved");
  // A download grades the new work at once.
  await room.ask(room.wall, "GET", "staff/file?name=gradebook.csv");

  const assistant = await open(assistantLink);
  await assistant.press(/^Answers/);
  await assistant.sees(".term-answers", "It is consistent.");
  assert.equal(await assistant.page.locator(".wall-tabs button").count(), 2);
  await assistant.page.getByLabel("Points out of 5").fill("4");
  await assistant.page.getByLabel("Comment").fill(`Mention Raft. ${MARKUP}`);
  await assistant.page.getByLabel("Comment").blur();
  await assistant.sees(".term-answers", "Saved");
  await assistant.page.getByLabel("Points of the new item").fill("0");
  await assistant.page.getByLabel("New item,").fill(`Clear ${MARKUP}`);
  await assistant.press("Add");
  await assistant.page.getByLabel("Find in the answers").fill("consistent");
  await assistant.press(/^Give it to those found/);
  await assistant.sees(".term-rubric", "1 answer has it");
  await look(assistant, "answers");

  await staff.press("Grades");
  await staff.sees(".term-grades td .button", /^10$/);
  assert.equal(await student.page.getByRole("button", { name: "Feedback" }).count(), 0);
  await staff.page.getByRole("columnheader", { name: "Keys and revisions" }).getByRole("button").click();
  await staff.sees(".term-grades", "Released");
  await look(staff, "grades");

  await staff.press("Room");
  await staff.page.getByLabel("Lab", { exact: true }).selectOption("midterm");
  await staff.press("Exam times");
  await staff.press("Add a sitting or a make-up…");
  await staff.page.getByLabel("Add a student").selectOption({ label: `Ada ${MARKUP} (id1)` });
  await confirm(staff, "Open now");
  await staff.sees(".wall-clock", "1 student has time");

  await student.page.reload();
  await student.sees(".class-card", "Go to the exam");
  await student.sees(".class-grades", "10 / 15");
  await student.press("Feedback");
  await student.sees("dialog", "Mention Raft.");
  await look(student, "feedback");
  const { exams } = JSON.parse(await room.ask(await room.linkOf("id2"), "POST", "pulse", {}));
  assert.deepEqual(exams, [], "the make-up is only for its students");
});

test("the wall settles a doubt for all labs, and shows what a deadline would change", async (context) => {
  const sample = resolve("engine/cli/tests/samples/0.1.0-f5be279c/class");
  const room = await serveClass({ course: join(sample, "labs"), from: join(sample, "class"), engine: null });
  context.after(room.close);
  const staff = await open(room.wall);
  await staff.press(/^To review/);
  await staff.sees(".term-reviews", "The lab has no deadline.");
  await look(staff, "doubts");
  await staff.page.getByRole("button", { name: "For all 3" }).first().click();
  await staff.page.getByText("The lab has no deadline.").first().waitFor({ state: "detached" });
  const gradebook = () => room.ask(room.wall, "GET", "staff/file?name=gradebook.csv");
  const before = await gradebook();
  assert.match(before, /^1002,.*,75,/m);

  await staff.press("Deadlines");
  await staff.page.getByRole("row", { name: "The keys" }).getByRole("button").click();
  await staff.page.getByLabel("Deadline", { exact: true }).fill("2020-03-01T23:59");
  await staff.press("Save");
  await staff.sees("dialog:last-of-type", /This changes 3 grades.*1002.*9 → 4\.5/s);
  await look(staff, "preview");
  assert.equal(await gradebook(), before);
  await staff.press("Change the grades");
  await staff.sees(".term-table", "2020");
  assert.match(await gradebook(), /^1002,.*,4\.5,/m);
});

test("the wall reports a conflict, excuses and drops students, and records the changes", THOROUGH, async (context) => {
  const room = await serveClass({ course });
  context.after(room.close);
  const [staff, colleague] = [await open(room.wall), await open(room.wall)];
  await uploadRoster(staff, ROSTER);
  await confirm(staff, "Use this roster");
  await setDeadline(staff, "2099-03-01T23:59");
  await setDeadline(colleague, "2099-04-01T23:59");
  await confirm(colleague, "Save");
  await staff.press("Save");
  await staff.page.locator("dialog .notice.failed:visible").waitFor();
  await look(staff, "conflict");
  await confirm(staff, "Save");
  await staff.sees(".term-table", "Mar");

  await staff.press("Give an extension…");
  await staff.page.getByRole("dialog").getByLabel("Student").selectOption({ label: "Grace (id2)" });
  await staff.press("Continue");
  await staff.page.getByLabel("Override").selectOption("excused");
  await staff.page.getByLabel("Note for the student").fill(MARKUP);
  await confirm(staff, "Save");
  await staff.sees(".term-table", `Excused · ${MARKUP}`);
  await look(staff, "deadlines");

  await uploadRoster(staff, "id,name,section\nid2,Grace Hopper,B\n");
  await staff.sees("dialog", /Corrected: 1.*Dropped: 1/);
  await look(staff, "roster");
  await confirm(staff, "Use this roster");
  await staff.sees(".term-table .left", "Ada");
  await staff.press("Changes");
  await staff.sees(".term-table", "Grace Hopper");
  await look(staff, "changes");
  await staff.press("Hide names");
  await staff.sees(".wall-page", "Show the names");
  assert.doesNotMatch(await staff.page.locator(".wall").innerHTML(), /Grace|Ada/);
});
