// Draws checks, with what labkit found. Like `labkit watch`, a list shows the advice of the first check that does not pass.

import { wholeWords } from "../book/code.js";
import { localized, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, icon, prose, proseWithLines } from "./controls.js";
import { findingLine, findingView, textOf } from "./finding.js";
import { isMissing, passes, verdictOf } from "./step.js";

/** @import { CheckView } from "./protocol" */
/** @typedef {{ showQuestion(id: string): void, openTrial(check: CheckView): void }} CheckActions */

const VERDICTS = {
  passed: t("done"),
  soFar: t("so far"),
  notYet: t("not yet"),
  failed: t("failed", { context: "running check" }),
  skipped: t("later"),
};

/** More checks that wait for an open one are only counted, as in `labkit check`. */
const WAITING_LISTED_MAX = 3;

/** @param {CheckView[]} checks @param {CheckActions} [actions] */
export function checkList(checks, actions) {
  const first = checks.find(isMissing);
  // A check that waits needs a reason only if no other one is open.
  const isBlocked = checks.every((check) => passes(check) || check.verdict === "skipped");
  const waiting = checks.filter(({ verdict }) => verdict === "skipped");
  const counted = waiting.length > WAITING_LISTED_MAX && !isBlocked ? waiting : [];
  const listed = checks.filter((check) => !counted.includes(check));
  const rows = listed.map((check) =>
    element(
      "li",
      { "data-verdict": verdictOf(check) },
      verdictMark(verdictOf(check)),
      element("span", { class: "title" }, ...checkTitle(check.title)),
      element("span", { class: "points" }, score(check)),
      ...(check.verdict !== "skipped" || isBlocked ? details(check) : []),
      check === first && check.hint ? element("p", { class: "advice" }, ...prose(localized(check.hint))) : "",
      actions && check.isTrial ? checkButton(check, actions) : "",
    ),
  );
  if (counted.length > 0) rows.push(waitingRow(counted));
  return element("ul", { class: "lab-check-list" }, ...rows);
}

/** @param {CheckView[]} checks */
function waitingRow(checks) {
  const title = plural("{count} more check follows", "{count} more checks follow", checks.length);
  const pointsMax = checks.reduce((sum, check) => sum + check.pointsMax, 0);
  return element(
    "li",
    { "data-verdict": "skipped" },
    verdictMark("skipped"),
    element("span", { class: "title" }, title),
    element("span", { class: "points" }, `0/${pointsMax}`),
  );
}

/** A check without a title of its own has its goal in YAML, which may take several lines. @param {CheckView["title"]} title */
export function checkTitle(title) {
  const [, goal] = localized(title).match(/^`([^`]+)`$/) ?? [];
  return goal ? [element("code", { class: "lab-goal" }, ...wholeWords(goal))] : prose(localized(title));
}

/** @param {CheckView["verdict"]} verdict */
export function verdictMark(verdict) {
  const label = VERDICTS[verdict];
  const mark = element("span", { class: `lab-verdict ${verdict}`, role: "img", "aria-label": label, title: label });
  if (verdict === "failed") mark.append(icon("close"));
  if (verdict === "passed" || verdict === "soFar") mark.append(icon("check"));
  return mark;
}

const YOUR_ANSWER = t("Your answer", { context: "field" });

/** Returns the answer that a check has rejected, with any remarks on further lines. @param {CheckView} check */
function answerOf({ question, finding: { subjects, notes = [], cause } }) {
  if (!question || !subjects) return "";
  return [textOf(subjects[0].facts[0].found), ...notes.map(localized), localized(cause)].filter(Boolean).join("\n");
}

/** Returns one line about an open check. @param {CheckView} check */
export function shortFinding(check) {
  if (!isMissing(check)) return [];
  const [answer] = answerOf(check).split("\n");
  return answer ? prose(`${YOUR_ANSWER}: ${answer}`) : findingLine(check.finding).filter(Boolean);
}

/** Returns the button that leads to the question or the trial of an open check. @param {CheckView} check @param {CheckActions} actions */
export function checkButton(check, { showQuestion, openTrial }) {
  const { question, isTrial, id } = check;
  if (question && !passes(check) && check.verdict !== "skipped") {
    const show = button(t("Go to the question"), () => showQuestion(question), "small lab-check-action");
    return Object.assign(show, { value: id });
  }
  if (!isTrial || !isMissing(check)) return "";
  const open = button(t("Open the trial"), () => openTrial(check), "small lab-check-action");
  return Object.assign(open, { value: id });
}

/** @param {CheckView} check */
function score({ points, pointsMax, instructorPoints }) {
  if (pointsMax === 0 && instructorPoints) return t("up to {most} from the instructor", { most: instructorPoints });
  return pointsMax === 0 ? t("rule", { context: "check without points" }) : `${points}/${pointsMax}`;
}

/** @param {CheckView} check */
function details(check) {
  const { verdict, finding, localizedError } = check;
  if (verdict === "skipped") return [element("p", { class: "detail" }, ...prose(localized(finding.context?.[0])))];
  if (!isMissing(check)) return [];
  const found = detail(YOUR_ANSWER, answerOf(check)) || findingView(finding, { hasTerminal: true });
  return [found, detail(t("Error"), localized(localizedError))];
}

/** @param {string} label @param {string} text */
const detail = (label, text) =>
  text && element("p", { class: "detail" }, element("b", {}, `${label}: `), ...proseWithLines(text));
