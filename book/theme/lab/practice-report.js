// Grades the questions of a practice exam from their saved work, and shows the result by domain.

import { language, localized, t } from "../book/messages.js";
import { bookUrl, element } from "../book/page.js";
import { recordProgress } from "../book/progress.js";
import { checkTitle, verdictMark } from "./check-list.js";
import { button, messageOf, prose, proseWithLines } from "./controls.js";
import { findingView } from "./finding.js";
import { linkToExport } from "./link.js";
import { askOnce } from "./practice-engine.js";
import { changePaper, noteSeen, workNameOfQuestion } from "./practice-paper.js";
import { keyOf, readWork, textOf } from "./storage.js";

/** @import { Host } from "./connection" */
/** @import { Paper, Plan, Question } from "./practice-paper.js" */
/** @import { ExamScore, GradedQuestion } from "./protocol" */

/** @param {Element} main @param {Plan} plan @param {Paper} paper @param {Host} host */
export async function showReport(main, plan, paper, host) {
  const { questions } = paper;
  const heading = element("h1", {}, t("Practice exam"));
  const bar = element("progress", { max: String(questions.length), "aria-label": t("Progress") });
  main.replaceChildren(heading, element("p", { class: "notice", role: "status" }, t("Grading…"), " ", bar));
  /** @type {HTMLElement[]} */
  const problems = [];
  for (const index of questions.keys()) {
    bar.value = index;
    try {
      await record(host, paper, index + 1);
    } catch (error) {
      const values = { number: index + 1, reason: messageOf(error) };
      const text = t("Question {number} could not be graded. To try again, reload the page. {reason}", values);
      problems.push(element("p", { class: "notice failed", role: "alert" }, text));
    }
  }
  changePaper((stored) => Object.assign(stored, { hasEnded: true }));
  const rows = questions.map((question, index) => row(host, plan, question, index + 1));
  const summary = element("div", {});
  const headings = plan.domains.map((title) => element("h2", {}, title));
  const domains = headings.flatMap((title, domain) => {
    const own = rows.filter((_, index) => questions[index].domain === domain);
    return own.length > 0 ? [title, ...own] : [];
  });
  const back = element("a", { class: "button", href: location.pathname }, t("Back to the drills"));
  // The results of the questions are shown even if the engine cannot be loaded for the score.
  summary.append(element("p", { class: "notice", role: "status" }, t("Grading…")));
  main.replaceChildren(heading, summary, ...problems, ...domains, element("p", {}, back));
  try {
    const score = paper.score ?? (await storeScore(host, plan, questions));
    summary.replaceChildren(verdict(score));
    for (const { domain, percent } of score.domains) headings[domain]?.append(`: ${percent}%`);
  } catch (error) {
    summary.replaceChildren(element("p", { class: "notice failed", role: "alert" }, messageOf(error)));
  }
}

/** @param {Host} host @param {Plan} plan @param {Question[]} questions */
async function storeScore(host, { passPercent }, questions) {
  const { score } = await askOnce(host, { type: "scoreExam", passPercent, questions });
  changePaper((paper) => Object.assign(paper, { score }));
  return score;
}

/** Grades a question once. Its result makes an earlier score obsolete. @param {Host} host @param {Paper} paper @param {number} number */
async function record(host, paper, number) {
  const question = paper.questions[number - 1];
  const result = question.isOpened && !question.result && (await grade(host, question.lab, number))?.result;
  if (!result) return;
  /** @param {Paper} changed */
  const addResult = (changed) => {
    changed.questions[number - 1].result = result;
    changed.score = undefined;
  };
  addResult(paper);
  changePaper(addResult);
  if (question.drill) recordProgress(question.lab, result.points, result.pointsMax);
  else noteSeen(question.lab, result.points === result.pointsMax);
}

/**
 * Resolves to nothing if the question has no work.
 * @param {Host} host @param {string} lab @param {number} number @returns {Promise<GradedQuestion | undefined>}
 */
async function grade(host, lab, number) {
  const work = textOf(await readWork(keyOf(workNameOfQuestion(number))));
  return work ? askOnce(host, { type: "question", lab, language, work }) : undefined;
}

/** @param {ExamScore} result */
function verdict({ percent: score, passPercent: needed, passed }) {
  const text = passed
    ? t("You passed with {score}%. The pass mark is {needed}%.", { score, needed })
    : t("You did not pass: {score}%. The pass mark is {needed}%.", { score, needed });
  return element("p", { class: "practice-verdict" }, verdictMark(passed ? "passed" : "failed"), text);
}

/** @param {Host} host @param {Plan} plan @param {Question} question @param {number} number */
function row(host, plan, question, number) {
  const { lab, drill, result } = question;
  if (!result) return element("p", { class: "practice-result muted" }, `${number}. ${t("(not started)")}`);
  const isFull = result.points === result.pointsMax;
  const summary = element(
    "summary",
    {},
    verdictMark(isFull ? "passed" : "failed"),
    element("span", {}, `${number}. `, ...prose(drill?.title ?? localized(result.title))),
    element("span", { class: "muted" }, `${result.points} / ${result.pointsMax}`),
  );
  const misses = result.misses.map(({ title, found, finding }) => {
    const details = finding ? [findingView(finding, { hasTerminal: false })] : proseWithLines(localized(found));
    return element("li", {}, element("strong", {}, ...checkTitle(title)), " ", ...details);
  });
  // In the text, an indented line is a command.
  const explanation = localized(result.explanation).replace(/^ {4}(.+)$/gm, "`$1`");
  const lesson = plan.taughtIn[drill?.topic ?? lab];
  const toLesson = lesson && element("a", { href: new URL(lesson.page, bookUrl).href }, t("Lab {title}", lesson));
  return element(
    "details",
    { class: "practice-result", ...(isFull ? {} : { open: "" }) },
    summary,
    misses.length > 0 ? element("ul", {}, ...misses) : "",
    element("p", { class: "explanation" }, ...prose(explanation)),
    element("p", { class: "actions" }, reopenButton(host, question, number), toLesson ?? ""),
  );
}

/** Opens a copy of the reader's cluster in the original lab, which has the checks. @param {Host} host @param {Question} question @param {number} number */
function reopenButton(host, { lab, drill }, number) {
  const reopen = async () => {
    made.ariaBusy = "true";
    try {
      const graded = await grade(host, lab, number);
      if (!graded) throw new Error(t("The browser no longer has your work on this question."));
      location.assign(await linkToExport(drill ? `?drill=${drill.id}` : `?question=${lab}`, graded.journal));
    } catch (error) {
      made.parentElement?.after(element("p", { class: "notice failed", role: "alert" }, messageOf(error)));
    }
    made.ariaBusy = null;
  };
  const made = button(t("Reopen your cluster"), reopen, "small");
  return made;
}
