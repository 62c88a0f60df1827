// Draws checks, with what labkit found. Like `labkit watch`, a list shows the advice of the first check that does not pass.

import { localized, localizedValues, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, icon, prose, proseWithLines } from "./controls.js";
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

/** @param {CheckView[]} checks @param {CheckActions} [actions] */
export function checkList(checks, actions) {
  const first = checks.find(isMissing);
  // A check that waits needs a reason only if no other one is open.
  const isBlocked = checks.every((check) => passes(check) || check.verdict === "skipped");
  const rows = checks.map((check) =>
    element(
      "li",
      { "data-verdict": verdictOf(check) },
      verdictMark(verdictOf(check)),
      element("span", { class: "title" }, ...prose(localized(check.title))),
      element("span", { class: "points" }, score(check)),
      ...(check.verdict !== "skipped" || isBlocked ? details(check) : []),
      check === first && check.hint ? element("p", { class: "advice" }, ...prose(localized(check.hint))) : "",
      actions && check.isTrial ? checkButton(check, actions) : "",
    ),
  );
  return element("ul", { class: "lab-check-list" }, ...rows);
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
export const labelOfFinding = ({ question }) => (question ? t("Your answer", { context: "field" }) : t("Found"));

/** Returns what labkit found instead of the expected state. @param {CheckView} check */
export function findingOf(check) {
  if (!isMissing(check) || check.shows?.actual === false) return "";
  return localizedValues(check).actual;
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
  const rows = [
    [t("Expected"), check.shows?.expected && !check.question ? expected : ""],
    [labelOfFinding(check), findingOf(check)],
    [t("Error"), error ?? check.error ?? ""],
  ];
  return rows
    .filter(([, text]) => text)
    .map(([label, text]) => element("p", { class: "detail" }, element("b", {}, `${label}: `), ...proseWithLines(text)));
}
