// Grades the questions of a practice exam from their saved work, and shows the score by domain.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { recordProgress } from "../book/progress.js";
import { askOnce } from "./ask-engine.js";
import { verdictMark } from "./check-list.js";
import { messageOf } from "./controls.js";
import { askAboutQuestion } from "./practice-engine.js";
import { changePaper, noteSeen } from "./practice-paper.js";
import { resultRow } from "./practice-result.js";

/** @import { Host } from "./connection" */
/** @import { Paper, Plan, Question } from "./practice-paper.js" */
/** @import { ExamScore } from "./protocol" */

/** @param {Element} main @param {Plan} plan @param {Paper} paper @param {Host} host */
export async function showReport(main, plan, paper, host) {
  const { questions } = paper;
  const heading = element("h1", {}, t("Your exam report"));
  const bar = element("progress", { max: String(questions.length), "aria-label": t("Progress") });
  const status = element("span", {}, t("Grading…"));
  const summary = element("div", {}, element("p", { class: "notice", role: "status" }, status, " ", bar));
  main.replaceChildren(heading, summary);
  /** @type {HTMLElement[]} */
  const problems = [];
  for (const index of questions.keys()) {
    bar.value = index;
    if (!needsGrade(questions[index])) continue;
    status.textContent = t("Grading question {number} of {total}…", { number: index + 1, total: questions.length });
    try {
      await complete(host, paper, index + 1);
    } catch (error) {
      const values = { number: index + 1, reason: messageOf(error) };
      const text = t("Question {number} could not be graded. To try again, reload the page. {reason}", values);
      problems.push(element("p", { class: "notice failed", role: "alert" }, text));
    }
  }
  changePaper((stored) => Object.assign(stored, { hasEnded: true }));
  const rows = questions.map((_, index) => resultRow(host, plan, paper, index + 1));
  rows.find((row) => row.dataset.verdict === "failed")?.setAttribute("open", "");
  const again = element("a", { class: "button", href: location.pathname }, t("Take another exam"));
  const list = element("div", { class: "practice-results", "aria-busy": "true" }, ...rows);
  main.append(...problems, element("h2", {}, t("Questions", { context: "exam" })), list, element("p", {}, again));
  // The results of the questions are shown even if the engine cannot be loaded for the score.
  try {
    summary.replaceChildren(scoreCard(plan, paper.score ?? (await storeScore(host, plan, questions))));
  } catch (error) {
    summary.replaceChildren(element("p", { class: "notice failed", role: "alert" }, messageOf(error)));
  }
  // The score does not wait for the descriptions of the other questions. Without an engine, it needs none.
  for (const [index, row] of rows.entries()) {
    if (questions[index].description || needsGrade(questions[index])) continue;
    await complete(host, paper, index + 1).catch(console.error);
    const described = resultRow(host, plan, paper, index + 1);
    described.open = row.open;
    const hadFocus = row.contains(document.activeElement);
    row.replaceWith(described);
    if (hadFocus) described.querySelector("summary")?.focus();
  }
  list.ariaBusy = null;
}

/** A question that has a description, but no result, had no work. @param {Question} question */
const needsGrade = ({ isOpened, result, description }) => Boolean(isOpened && !result && !description);

/** @param {Host} host @param {Plan} plan @param {Question[]} questions */
async function storeScore(host, { passPercent }, questions) {
  const { score } = await askOnce(host, { type: "scoreExam", passPercent, questions });
  changePaper((paper) => Object.assign(paper, { score }));
  return score;
}

/**
 * Describes and grades a question once. Its result makes an earlier score obsolete.
 * @param {Host} host @param {Paper} paper @param {number} number
 */
async function complete(host, paper, number) {
  const question = paper.questions[number - 1];
  const reply = await askAboutQuestion(host, paper, number, { needsGrade: needsGrade(question) });
  const result = reply.graded?.result;
  /** @param {Paper} changed */
  const addReply = (changed) => {
    changed.questions[number - 1].description = reply.description;
    if (!result) return;
    changed.questions[number - 1].result = result;
    changed.score = undefined;
  };
  addReply(paper);
  changePaper(addReply);
  if (!result) return;
  if (question.drill) recordProgress(question.lab, result.points, result.pointsMax);
  // `labkit book serve` reads these results, but not the progress in the browser.
  noteSeen(question.lab, result.points === result.pointsMax);
}

/** @param {Plan} plan @param {ExamScore} result */
function scoreCard(plan, { percent: score, passPercent: needed, passed, domains }) {
  const text = passed
    ? t("You passed with {score}%. The pass mark is {needed}%.", { score, needed })
    : t("You did not pass: {score}%. The pass mark is {needed}%.", { score, needed });
  const rows = domains.map(({ domain, percent }) =>
    element(
      "div",
      { style: `--percent: ${percent}%`, "data-verdict": percent >= needed ? "passed" : "failed" },
      element("dt", {}, plan.domains[domain] ?? ""),
      element("dd", {}, `${percent}%`),
    ),
  );
  return element(
    "div",
    { class: "exam-card practice-score" },
    element("p", { class: "percent", "aria-hidden": "true" }, `${score}%`),
    element("p", { class: "practice-verdict" }, verdictMark(passed ? "passed" : "failed"), text),
    element("dl", { class: "exam-domains" }, ...rows),
  );
}
