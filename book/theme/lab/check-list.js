// Draws checks, with what labkit found. Like `labkit watch`, a list shows the advice of the first check that does not pass.

import { wholeWords } from "../book/code.js";
import { localized, localizedValues, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, icon, prose, proseWithLines } from "./controls.js";
import { findingLine, findingView } from "./finding.js";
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

/** @param {CheckView} check */
const labelOfFinding = ({ question }) => (question ? t("Your answer", { context: "field" }) : t("Found"));

/** Returns what labkit found instead of the expected state, as text. @param {CheckView} check */
const actualOf = (check) => (check.shows.actual ? localizedValues(check).actual : "");

/** An answer needs no finding. @param {CheckView} check */
const findingOf = ({ finding, question }) => (question ? undefined : finding);

/** Returns one line about an open check. @param {CheckView} check */
export function shortFinding(check) {
  if (!isMissing(check)) return [];
  const finding = findingOf(check);
  if (finding) return findingLine(finding).filter(Boolean);
  const [line] = actualOf(check).split("\n");
  return line ? prose(`${labelOfFinding(check)}: ${line}`) : [];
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
  const { expected = "", actual, error } = localizedValues(check);
  if (check.verdict === "skipped") return [element("p", { class: "detail" }, ...prose(actual))];
  if (!isMissing(check)) return [];
  const failure = detail(t("Error"), error ?? check.error ?? "");
  const finding = findingOf(check);
  if (finding) return [findingView(finding, { hasTerminal: true }), failure];
  return [
    detail(t("Expected"), check.shows.expected && !check.question ? expected : ""),
    detail(labelOfFinding(check), actualOf(check)),
    failure,
  ];
}

/** @param {string} label @param {string} text */
const detail = (label, text) =>
  text && element("p", { class: "detail" }, element("b", {}, `${label}: `), ...proseWithLines(text));
