// Grades the questions of a practice exam from their saved work, and shows the result by domain.

import { language, localized, t } from "../book/messages.js";
import { bookUrl, element } from "../book/page.js";
import { recordProgress } from "../book/progress.js";
import { verdictMark } from "./check-list.js";
import { button, messageOf, prose, proseWithLines } from "./controls.js";
import { linkToExport } from "./link.js";
import { changePaper, noteSeen, workNameOfQuestion } from "./practice-paper.js";
import { keyOf, readWork, textOf } from "./storage.js";

/** @import { Host } from "./connection" */
/** @import { Paper, Plan, Question } from "./practice-paper.js" */
/** @import { GradedQuestion, ToPage } from "./protocol" */

/** @param {Element} main @param {Plan} plan @param {Paper} paper @param {Host} host */
export async function showReport(main, plan, { questions }, host) {
  const heading = element("h1", {}, t("Practice exam"));
  const bar = element("progress", { max: String(questions.length), "aria-label": t("Progress") });
  main.replaceChildren(heading, element("p", { class: "notice", role: "status" }, t("Grading…"), " ", bar));
  const problems = [];
  for (const [index, question] of questions.entries()) {
    bar.value = index;
    try {
      await record(host, question, index + 1);
    } catch (error) {
      const values = { number: index + 1, reason: messageOf(error) };
      const text = t("Question {number} could not be graded. To try again, reload the page. {reason}", values);
      problems.push(element("p", { class: "notice failed", role: "alert" }, text));
    }
  }
  const domains = plan.domains.flatMap(({ title }, index) => {
    const own = questions.filter(({ domain }) => domain === index);
    const rows = own.map((question) => row(host, plan, question, questions.indexOf(question) + 1));
    return own.length > 0 ? [element("h2", {}, `${title}: ${percentOf(own)}%`), ...rows] : [];
  });
  const back = element("a", { class: "button", href: location.pathname }, t("Back to the drills"));
  main.replaceChildren(heading, verdict(plan, questions), ...problems, ...domains, element("p", {}, back));
}

/** Grades a question once. @param {Host} host @param {Question} question @param {number} number */
async function record(host, question, number) {
  const result = question.isOpened && !question.result && (await grade(host, question.lab, number))?.result;
  if (!result) return;
  question.result = result;
  changePaper((paper) => Object.assign(paper.questions[number - 1], { result }));
  if (question.drill) recordProgress(question.lab, result.points, result.pointsMax);
  else noteSeen(question.lab, result.points === result.pointsMax);
}

/**
 * Resolves to nothing if the question has no work.
 * @param {Host} host @param {string} lab @param {number} number @returns {Promise<GradedQuestion | undefined>}
 */
async function grade(host, lab, number) {
  const work = textOf(await readWork(keyOf(workNameOfQuestion(number))));
  if (!work) return undefined;
  return new Promise((resolve, reject) => {
    const connection = host.connect({
      onProgress() {},
      onMessage(/** @type {ToPage | GradedQuestion} */ message) {
        connection.close();
        if (message.type === "question") resolve(message);
        else reject(new Error(message.type === "stopped" ? message.error?.message : message.type));
      },
      onClose: ({ message }) => reject(new Error(message)),
    });
    connection.send({ type: "question", lab, language, work });
  });
}

/** Every question has the same weight, because the domains' weights decided how many were drawn. @param {Question[]} questions */
function percentOf(questions) {
  const scores = questions.map(({ result }) => (result ? Math.floor((100 * result.points) / result.pointsMax) : 0));
  return Math.floor(scores.reduce((sum, score) => sum + score, 0) / questions.length);
}

/** @param {Plan} plan @param {Question[]} questions */
function verdict({ passPercent: needed }, questions) {
  const score = percentOf(questions);
  const text =
    score >= needed
      ? t("You passed with {score}%. The pass mark is {needed}%.", { score, needed })
      : t("You did not pass: {score}%. The pass mark is {needed}%.", { score, needed });
  return element("p", { class: "practice-verdict" }, verdictMark(score >= needed ? "passed" : "failed"), text);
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
  const misses = result.misses.map(({ title, found }) =>
    element("li", {}, element("strong", {}, ...prose(localized(title))), " ", ...proseWithLines(localized(found))),
  );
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
