// What the reader can do about the current task. The task's panel and the bar offer the same main action.

import { plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { isDrill } from "../engine/edition.js";
import { askToChoose, button, icon } from "./controls.js";
import { openPoints } from "./step.js";

/** @import { Step } from "./step.js" */
/**
 * @typedef {import("./check-list.js").CheckActions
 *   & Record<"showTask" | "showChecks" | "showHint" | "openNext" | "skip" | "undo", () => void>} TaskActions
 */

/** @param {Step} step @param {TaskActions} actions */
export function mainAction({ results, isDone, isLast, index }, { showHint, openNext }) {
  if (results.exam) return "";
  if (isDone && isLast) return linkToNextLab(results.lab);
  if (isDone) return button(t("Open task {number}", { number: index + 2 }), openNext, "primary lab-onward", "onward");
  return button(t("Hint"), showHint, "", "hint");
}

/** Offered when the reader has removed something that the task needs. @param {TaskActions} actions */
export const undoButton = ({ undo }) => button(t("Undo"), undo, "primary", "undo");

/** @param {Step} step */
export function doneTitle({ results, index }) {
  return results.currentTask === null ? t("All tasks are done.") : t("Task {number} is done.", { number: index + 1 });
}

/** @param {string} lab */
function linkToNextLab(lab) {
  /** @param {string} label @param {Record<string, string>} attributes */
  const link = (label, attributes) =>
    element("a", { class: "button primary lab-onward", ...attributes }, icon("onward"), label);
  if (isDrill(lab)) return link(t("Next drill"), { href: location.pathname });
  const head = document.querySelector(".lab-head");
  const href = head?.getAttribute("data-next-page");
  return href ? link(t("Next lab"), { href, title: head?.getAttribute("data-next-title") ?? "" }) : "";
}

/** Returns whether the reader wants to leave an unfinished task. Asks unless that costs nothing. @param {Step} step */
export async function mayLeave({ results: { exam }, task, index }) {
  if (exam?.anyOrder) return true;
  const stay = t("Stay in this task");
  const wayBack = exam && !exam.allowsUndo ? t("This exam has no undo.") : t("Undo brings you back to this task.");
  if (exam) {
    const text = `${t("The current task ends, and is graded as it is now.")} ${wayBack}`;
    return askToChoose(t("Go on to the next task"), [text], [{ value: true, label: t("End this task") }], stay);
  }
  const points = openPoints(task);
  const cost =
    points > 0
      ? plural(
          "This task is not done. If you skip it, you give up {count} point.",
          "This task is not done. If you skip it, you give up {count} points.",
          points,
        )
      : t("The current task ends, and is graded as it is now.");
  const title = t("Skip task {number}?", { number: index + 1 });
  return askToChoose(title, [`${cost} ${wayBack}`], [{ value: true, label: t("Skip the task") }], stay);
}
