// Takes a practice exam in its page.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { SITE } from "./site.js";
import { Student } from "./student.js";

const site = await serveFolder(SITE);
const browser = await launch("chromium");
after(() => Promise.all([browser.close(), site.close()]));

/** @param {import("playwright-core").Page} page @returns {Promise<[string, string]>} */
const storedPaper = (page) =>
  page.evaluate(() => Object.entries(localStorage).find(([key]) => key.endsWith("exam-paper")) ?? ["", ""]);

/** A short exam in progress, the same one after its end, and the seen questions, as release 02971a1e stores them. */
const RELEASED = JSON.parse(
  await readFile("engine/cli/tests/samples/0.2.0-02971a1e/browser/practice-exam.json", "utf8"),
);

/** Opens the page of the exam with these records in its storage. @param {Record<string, unknown>} records */
async function studentWith(records) {
  const page = await browser.newPage();
  await page.goto(`${site.url}en/exam.html`);
  await page.evaluate((records) => {
    for (const [name, value] of Object.entries(records)) {
      localStorage.setItem(`labkit:/course/:practice-exam-${name}`, JSON.stringify(value));
    }
  }, records);
  await page.reload();
  return new Student(page);
}

test(
  "a practice exam keeps the work in each question, explains a miss, and reopens its cluster",
  THOROUGH,
  async () => {
    const student = await studentWith({ seen: RELEASED.seen });
    const { page } = student;
    await student.press("Start an exam");
    await student.sees("h1", "Question 1 of 16");
    const [key, text] = await storedPaper(page);
    /** @type {{ questions: { lab: string, domain: number }[] }} */
    const paper = JSON.parse(text);
    assert.equal(new Set(paper.questions.map(({ lab }) => lab)).size, 16);
    assert.equal(new Set(paper.questions.map(({ domain }) => domain)).size, 5);
    const hasUnseen = paper.questions.some(({ lab }) => lab === "q-shared-files");
    assert.ok(hasUnseen, "the only question on storage that the reader has not seen is drawn");

    // The test knows how to answer only this question.
    paper.questions[1] = { lab: "q-app-settings", domain: 3 };
    paper.questions[0] = paper.questions[2];
    await page.evaluate(([key, text]) => localStorage.setItem(key, text), [key, JSON.stringify(paper)]);
    await student.press("Next");
    await student.sees(".lab-task-bar", "Question 2 of 16");
    await student.sees(".practice-question", /REGION=(north|south|east|west)/);
    await student.waitForPrompt();
    const question = await page.locator(".practice-question").innerText();
    const [, namespace, region, timeout] = question.match(/namespace (\w+).*REGION=(\w+).*TIMEOUT=(\w+)/s) ?? [];
    const entries = `--from-literal=REGION=${region} --from-literal=TIMEOUT=${timeout}`;
    await student.run(`kubectl create configmap settings -n ${namespace} ${entries}`);
    await student.press("Flag for later");

    await page.goto(`${site.url}en/exam.html`);
    await page.getByText("Continue the exam").click();
    await student.waitForPrompt();
    await student.run(`kubectl get configmap settings -n ${namespace} -o jsonpath='{.data.REGION}!'`);
    await student.reads(`${region}!`);
    await student.sees(".lab-countdown", /1:5\d:\d\d left/);

    await student.press("End the exam");
    await student.sees("dialog", "Flagged: 2");
    await student.press("Show the report");
    await student.sees(".practice-verdict", "You did not pass: 1%");
    const settings = page.locator(".practice-result", { hasText: "2. Application settings" });
    await settings.evaluate((row) => row.setAttribute("open", ""));
    await student.sees(".practice-result", /Application settings.*1 \/ 6.*The Secret has the key token.*envFrom/s);
    await student.sees(".practice-result .finding", /secret\/access.*found\s*nothing/s);
    assert.equal(await page.locator(".finding button").count(), 0, "the report has no terminal");
    await page.locator(".practice-results:not([aria-busy])").waitFor();
    const unopened = await page.locator(".practice-result").last().textContent();
    assert.match(unopened ?? "", /^16\. .+Not opened.*What was asked.+How to solve it.+/s);
    assert.doesNotMatch((await page.locator(".practice-results").textContent()) ?? "", /\$\{|\*\*\*/);

    await settings.getByRole("button", { name: "Reopen your cluster" }).click();
    await student.sees(".lab-points", "1 / 6");
    await student.sees(".practice-question", `REGION=${region}`);
    assert.deepEqual(student.errors, []);
  },
);

test("an exam of release 02971a1e continues, and shows its report before a new one can replace it", async () => {
  const attempt = { ...RELEASED.paper.attempt, started: new Date().toISOString().replace(/\.\d+/, "") };
  const student = await studentWith({ paper: { ...RELEASED.paper, attempt } });
  const { page } = student;
  await page.getByText("Continue the exam").click();
  await student.sees("h1", "Question 1 of 3");
  await student.sees(".practice-navigation .flagged", "1");
  const [key, text] = await storedPaper(page);
  const paper = JSON.parse(text);
  paper.attempt.started = "2020-01-01T00:00:00Z";
  await page.evaluate(([key, text]) => localStorage.setItem(key, text), [key, JSON.stringify(paper)]);

  await page.goto(`${site.url}en/drills.html#take-a-practice-exam`);
  await student.sees(".practice-offer", "Show the report");
  assert.equal(await page.locator(".practice-offer button").count(), 0);
  await page.locator(".practice-offer a").click();
  await student.sees(".practice-verdict", "You did not pass: 0%");
  await page.getByText("Take another exam").click();
  await student.sees(".practice-offer", /Start an exam.*Show the last report/s);
  assert.deepEqual(student.errors, []);
});

test("the result of a drill is kept for the record, like that of a question", THOROUGH, async () => {
  const attempt = { ...RELEASED.paper.attempt, started: new Date().toISOString().replace(/\.\d+/, "") };
  const student = await studentWith({ paper: { ...RELEASED.paper, attempt } });
  const { page } = student;
  await page.getByText("Continue the exam").click();
  await student.waitForPrompt();
  await student.run("kubectl create namespace tried");
  await student.reads("namespace/tried created");
  await student.press("End the exam");
  await student.press("Show the report");
  await student.sees(".practice-verdict", "You did not pass");
  const seen = await page.evaluate(() => localStorage.getItem("labkit:/course/:practice-exam-seen"));
  assert.equal(JSON.parse(seen ?? "{}")["drill-reports-400"]?.isFull, false);
});

test("the report of release 02971a1e gets its score, and then needs no engine", async () => {
  const student = await studentWith({ paper: RELEASED.endedPaper });
  const { page } = student;
  await page.goto(`${site.url}en/drills.html?exam=report`);
  await student.sees(".practice-verdict", "You did not pass: 33%");
  await page.locator(".practice-results:not([aria-busy])").waitFor();
  let workers = 0;
  page.on("worker", () => workers++);
  await page.reload();
  await student.sees(".exam-domains", "Troubleshooting100%");
  await student.sees(".practice-result", "The CronJob is still suspended");
  assert.equal(workers, 0);
  assert.deepEqual(student.errors, []);
});
