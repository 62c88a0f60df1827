// The page "Today" and its review, through a week with a moved date.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { serveClass } from "./class-server.js";
import { THOROUGH } from "./depth.js";
import { findings } from "./findings.js";
import { SMALL_SITE } from "./site.js";
import { Student } from "./student.js";

const [browser, site] = await Promise.all([launch(), serveFolder(SMALL_SITE)]);
after(() => {
  site.close();
  return browser.close();
});

const TODAY = "en/students/my-work.html";
const FIRST_LAB = "en/labs/builtin/run-a-pod/index.html";
const SECOND_LAB = "en/labs/builtin/kill-the-leader/index.html";
const RIGHT = ".quiz li[data-right] button";
const WRONG = ".quiz li:not([data-right]) button";
const DAY_MS = 24 * 60 * 60 * 1000;
const MONDAY_MS = Date.parse("2027-03-01T12:00:00+09:00");

/** @param {import("node:test").TestContext} context */
async function newStudent(context) {
  const tabs = await browser.newContext({ serviceWorkers: "block", timezoneId: "Asia/Seoul" });
  const student = new Student(await tabs.newPage());
  context.after(async () => {
    site.intercept = () => false;
    await tabs.close();
    assert.deepEqual(student.errors, []);
  });
  return student;
}

/** Opens Today some days after the Monday, and waits for the engine's reply. @param {Student} student @param {number} day */
async function openToday({ page }, day, root = site.url) {
  await page.clock.setFixedTime(MONDAY_MS + day * DAY_MS);
  await page.goto(root + TODAY);
  await page.locator(".today:not([aria-busy]) .today-card").first().waitFor();
}

/** @param {Student} student @param {RegExp} text */
const checkReviewCard = async ({ page }, text) => assert.match(await page.locator(".for-review").innerText(), text);

/** @param {Student} student @param {string} lab */
async function missPrediction({ page }, lab, root = site.url) {
  await page.goto(root + lab);
  await page.locator(WRONG).first().click();
}

/** @param {Student} student @param {string} name */
const follow = ({ page }, name) => page.getByRole("link", { name }).click();

/** Writes to the storage of the book. @param {Student} student @param {Record<string, string>} entries */
const seed = ({ page }, entries) => page.evaluate((entries) => void Object.assign(localStorage, entries), entries);

test(
  "a missed prediction returns the next day, and after a right answer it returns later",
  THOROUGH,
  async (context) => {
    const student = await newStudent(context);
    const { page } = student;
    let workers = 0;
    page.on("worker", () => workers++);
    await openToday(student, 0);
    await student.sees(".for-lab", /First lab.*Start the lab/);
    await student.sees(".for-exam", "16 questions in 120 minutes");
    await checkReviewCard(student, /Nothing to review/);
    assert.equal(workers, 0, "a new reader downloads no engine");
    await missPrediction(student, FIRST_LAB);
    await missPrediction(student, SECOND_LAB);
    await openToday(student, 0);
    await checkReviewCard(student, /Nothing is due today.*tomorrow, with 2 items/s);

    await page.clock.setFixedTime(MONDAY_MS + DAY_MS);
    await page.goto(`${site.url}en/index.html`);
    await follow(student, "2 items are due");
    await follow(student, "Start the review");
    await student.sees(".review-position", "1 of 2");
    await page.locator(RIGHT).press("Enter");
    await page.keyboard.press("Enter");
    await student.sees(".review-position", "2 of 2");
    await page.locator(WRONG).first().press("Enter");
    assert.deepEqual(await findings(page), []);
    await page.locator(".review-section a").click();
    await page.waitForURL(/\/index\.html#task-/);
    await page.goBack();
    await student.sees(".review-results", /Correct.*Read again.*Missed/s);
    await student.sees(".review-outlook", "tomorrow, with 1 item");

    await openToday(student, 2);
    await follow(student, "Start the review");
    await page.locator(RIGHT).click();
    await student.press("Finish the review");
    await student.sees(".review-outlook", "in 2 days, with 1 item");
    await openToday(student, 3);
    await checkReviewCard(student, /Nothing is due today/);
    await openToday(student, 6);
    await checkReviewCard(student, /2 items are due/);
    await page.locator(".today-topics summary", { hasText: "Improving" }).press("Enter");
    await student.sees(".today-misses li", /prediction.*today/);
    assert.deepEqual(await findings(page), []);

    const backup = await student.download(() => student.press("Make a backup"));
    const elsewhere = await newStudent(context);
    await openToday(elsewhere, 6);
    const file = { name: "backup.json", mimeType: "application/json", buffer: Buffer.from(backup) };
    await elsewhere.page.locator(".my-work [type=file]").setInputFiles(file);
    await elsewhere.sees(".for-review", "2 items are due");
  },
);

test(
  "Today opens with a damaged record, a removed lab, a clock set back and no connection",
  THOROUGH,
  async (context) => {
    const student = await newStudent(context);
    const { page } = student;
    await openToday(student, 0);
    await missPrediction(student, FIRST_LAB);
    const record = await page.evaluate(() => localStorage["labkit:/course/:record"]);
    await seed(student, {
      "labkit:/course/:record": `{"at":\n${record}${record.replace("run-a-pod", "removed").replace(/\w{4}"/g, 'ffff"')}`,
      "labkit:/course/:today:/course/en/": '{"format":1,"reply":{}}',
      "labkit:/course/:practice-exam-seen": "[null",
      "labkit-progress:/course/:removed": "3 9 soon",
    });
    await openToday(student, -400);
    await student.sees(".today-note", "cannot be read");
    await openToday(student, 1);
    await checkReviewCard(student, /1 item is due/);

    site.intercept = (path, response) => /edition\.json$/.test(path) && Boolean(response.destroy());
    await openToday(student, 1);
    await student.sees(".today-topics", "1 to review");
    await student.sees(".for-lab", "Start the lab");
    site.intercept = () => false;
    await student.press("Try again");
    await student.sees(".for-review", "1 item is due");
    assert.ok((await page.evaluate(() => localStorage["labkit:/course/:record"])).includes(record));
  },
);

test("the drills that release 02971a1e has stored still count, and a failed one returns", THOROUGH, async (context) => {
  const student = await newStudent(context);
  const { page } = student;
  await openToday(student, 0);
  await seed(student, { "labkit-progress:/course/:drill-3": `0 4 ${MONDAY_MS - DAY_MS} 1` });
  await page.goto(`${site.url}en/drills.html`);
  await page.locator(".drill-bar .failed:not([style='flex: 0'])").first().waitFor();
  await student.press("Draw a drill");
  await page.waitForURL(/drill=[\w-]+&/);
  await openToday(student, 0);
  await follow(student, "Start the review");
  await student.sees(".review-body", "You gave up on drill 3");
  await page.locator(".review-actions a").click();
  await page.waitForURL(/drills\.html\?drill=(?!3$)/);
  await follow(student, "Back to the review");
  await student.press("Skip for now");
  await student.sees(".review-results", "Skipped");
});

/**
 * Starts the review of a student who missed these questions of an exam two days ago, in this order.
 * @param {Student} student
 * @param {string[]} questions
 */
async function reviewMissedQuestions(student, questions) {
  await student.page.goto(site.url + TODAY);
  const firstAt = Date.now() - 2 * DAY_MS;
  const seen = Object.fromEntries(questions.map((id, index) => [id, { isFull: false, at: firstAt + index }]));
  await seed(student, { "labkit:/course/:practice-exam-seen": JSON.stringify(seen) });
  await student.page.reload();
  await follow(student, "Start the review");
}

test("a question without hints says so, and can be given up", THOROUGH, async (context) => {
  const student = await newStudent(context);
  const { page } = student;
  await reviewMissedQuestions(student, ["q-app-settings"]);
  await page.locator(".review-actions a[href$='q-app-settings']").click();
  await student.waitForPrompt();
  await student.pressInTask("Hint");
  await student.sees(".lab-hints", /There are no hints.*choose Give up/);
  await student.pressInTask("Give up");
  await student.press("Show the explanation");
  await page.locator(".drill-explanation").waitFor();
});

test("a skipped question does not keep the others waiting", async (context) => {
  const student = await newStudent(context);
  const { page } = student;
  await reviewMissedQuestions(student, ["q-app-settings", "q-autoscaler"]);
  await page.locator(".review-actions a[href$='q-app-settings']").waitFor();
  await student.press("Skip for now");
  await student.press("Review more");
  await page.locator(".review-actions a[href$='q-autoscaler']").waitFor();
});

test("a question that was missed in an exam returns as a lab with checks", THOROUGH, async (context) => {
  const student = await newStudent(context);
  const { page } = student;
  await reviewMissedQuestions(student, ["q-app-settings"]);
  await page.locator(".review-actions a").click();
  await student.sees(".review-question", /REGION=(north|south|east|west)/);
  await student.waitForPrompt();
  const question = await page.locator(".review-question").innerText();
  const [, app, namespace, region, timeout, token] =
    question.match(/Deployment (\w+) in the namespace (\w+).*REGION=(\w+).*TIMEOUT=(\w+).*value ([\w-]+)/s) ?? [];
  const volume = { name: "key", secret: { secretName: "access", items: [{ key: "token", path: "api.key" }] } };
  const patch = [
    { op: "add", path: "/spec/template/spec/volumes", value: [volume] },
    {
      op: "add",
      path: "/spec/template/spec/containers/0/volumeMounts",
      value: [{ name: "key", mountPath: `/etc/${app}` }],
    },
  ];
  for (const command of [
    `create configmap settings --from-literal=REGION=${region} --from-literal=TIMEOUT=${timeout}`,
    `create secret generic access --from-literal=token=${token}`,
    `set env deployment/${app} --from=configmap/settings`,
    `patch deployment ${app} --type=json -p '${JSON.stringify(patch)}'`,
  ]) {
    await student.run(`kubectl -n ${namespace} ${command}`);
  }
  await student.run("labkit clock +30s");
  await page.locator(".lab-panel a.lab-onward").click();
  await student.sees(".review-results", /Application settings.*Solved/s);
  await student.sees(".review-outlook", "in 3 days");
});

test("a member's record follows to another computer", THOROUGH, async (context) => {
  const server = await serveClass({ course: "tests/browser/course", roster: "id,name\n1001,Participant\n" });
  context.after(server.close);
  const home = await newStudent(context);
  const school = await newStudent(context);
  for (const student of [home, school]) {
    await student.page.goto(await server.linkOf("1001"));
    await student.press("Join as Participant");
    await student.sees(".class-card", "You have joined");
  }
  await openToday(home, 0, server.url);
  const sent = home.page.waitForResponse((response) => /prediction/.test(response.request().postData() ?? ""));
  await missPrediction(home, FIRST_LAB, server.url);
  await sent;
  await openToday(school, 1, server.url);
  await checkReviewCard(school, /1 item is due/);
});
