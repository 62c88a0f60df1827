// One question in the report of a practice exam: what was asked, what was missing, and where to learn it.

import { localized, t } from "../book/messages.js";
import { bookUrl, element } from "../book/page.js";
import { checkTitle, verdictMark } from "./check-list.js";
import { button, icon, messageOf, prose } from "./controls.js";
import { findingView } from "./finding.js";
import { linkToExport } from "./link.js";
import { askAboutQuestion } from "./practice-engine.js";
import { questionText } from "./practice-text.js";

/** @import { Host } from "./connection" */
/** @import { Paper, Plan, Question } from "./practice-paper.js" */
/** @import { Miss } from "./protocol" */

/** @param {Host} host @param {Plan} plan @param {Paper} paper @param {number} number */
export function resultRow(host, plan, paper, number) {
  const question = paper.questions[number - 1];
  const { lab, drill, result, description } = question;
  const misses = result?.misses ?? [];
  // In the text, an indented line is a command.
  const explanation = localized((result ?? description)?.explanation).replace(/^ {4}(.+)$/gm, "`$1`");
  const lesson = plan.taughtIn[lab] ?? plan.taughtIn[drill?.topic ?? ""];
  const actions = element("p", { class: "next-steps" });
  if (lesson) {
    const href = new URL(lesson.page, bookUrl).href;
    actions.append(element("a", { class: "button small primary", href }, t("Learn it in lab {title}", lesson)));
  }
  if (result) actions.append(reopenButton(host, paper, number));
  return element(
    "details",
    { class: "practice-result", "data-verdict": verdictOf(question) },
    summaryOf(plan, question, number),
    description ? part(t("What was asked"), asked(plan, question)) : "",
    misses.length > 0 ? part(t("What was missing"), element("ul", { class: "misses" }, ...misses.map(missItem))) : "",
    explanation ? part(t("How to solve it"), element("p", { class: drill ? "lines" : "" }, ...prose(explanation))) : "",
    actions,
  );
}

/** @param {Question} question */
function verdictOf({ result }) {
  if (!result) return "skipped";
  return result.points === result.pointsMax ? "passed" : "failed";
}

/** @param {Plan} plan @param {Question} question @param {number} number */
function summaryOf(plan, question, number) {
  const { domain, drill, result, description, isFlagged } = question;
  const title = drill?.title ?? (localized((result ?? description)?.title) || t("Loading…"));
  const verdict = verdictOf(question);
  return element(
    "summary",
    {},
    verdict === "skipped" ? element("span", { class: "lab-verdict skipped" }) : verdictMark(verdict),
    element("span", { class: "title" }, `${number}. `, ...prose(title), isFlagged ? icon("flag") : ""),
    element("span", { class: "domain" }, plan.domains[domain] ?? ""),
    element("span", { class: "points" }, result ? `${result.points} / ${result.pointsMax}` : t("Not opened")),
    icon("chevron"),
  );
}

/** @param {string} title @param {Node} content */
const part = (title, content) => element("div", { class: "part" }, element("p", { class: "label" }, title), content);

/** @param {Plan} plan @param {Question} question */
function asked(plan, { lab, description }) {
  const text = element("div", { class: "asked" });
  const html = plan.texts[lab];
  if (html === undefined) {
    const paragraphs = localized(description?.asked).split("\n\n");
    text.append(...paragraphs.map(paragraphOf));
    return text;
  }
  text.append(questionText(html));
  const walker = document.createTreeWalker(text, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const template = node.nodeValue ?? "";
    node.nodeValue = template.replace(/\$\{([\w-]+)\}/g, (whole, name) => description?.variants[name] ?? whole);
  }
  return text;
}

/** The text of a drill quotes its ticket. @param {string} text */
function paragraphOf(text) {
  if (text.startsWith("> ")) return element("blockquote", {}, ...prose(text.replace(/^> /gm, "")));
  return element("p", {}, ...prose(text));
}

/** @param {Miss} miss */
function missItem({ title, finding }) {
  const details = findingView(finding, { hasTerminal: false });
  return element("li", {}, element("strong", {}, ...checkTitle(title)), " ", details);
}

/** Opens a copy of the reader's cluster in the original lab, which has the checks. @param {Host} host @param {Paper} paper @param {number} number */
function reopenButton(host, paper, number) {
  const { lab, drill } = paper.questions[number - 1];
  const query = new URLSearchParams({ question: lab });
  if (drill) query.set("application", drill.application);
  const reopen = async () => {
    made.ariaBusy = "true";
    try {
      const { graded } = await askAboutQuestion(host, paper, number, { needsGrade: true });
      if (!graded) throw new Error(t("The browser no longer has your work on this question."));
      location.assign(await linkToExport(`?${query}`, graded.journal));
    } catch (error) {
      made.parentElement?.after(element("p", { class: "notice failed", role: "alert" }, messageOf(error)));
    }
    made.ariaBusy = null;
  };
  const made = button(t("Reopen your cluster"), reopen, "small");
  return made;
}
