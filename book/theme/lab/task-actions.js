// What the reader can do about the current task. The task's panel and the bar offer the same main action.

import { plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { isDrill, questionOfReview } from "../engine/edition.js";
import { itemOfLab, REVIEW_URL } from "../work/review-run.js";
import { askToChoose, button, icon } from "./controls.js";
import { openPoints } from "./step.js";

/** @import { Step } from "./step.js" */
/**
 * @typedef {import("./check-list.js").CheckActions
 *   & Record<"showTask" | "showChecks" | "showHint" | "openNext" | "skip", () => void>
 *   & { undo(count: number): void, retry(task: string): void }} TaskActions
 */

/** @param {Step} step @param {TaskActions} actions */
export function mainAction(step, { showHint, openNext, skip }) {
  const { results, isDone, hasStepsLeft, passesVisibleChecks, isLast, index } = step;
  if (results.exam || hasStepsLeft) return "";
  if (isDone && isLast) return linkToNextLab(results.lab);
  if (isDone) return button(t("Open task {number}", { number: index + 2 }), openNext, "primary lab-onward", "onward");
  if (passesVisibleChecks) return button(t("Go on to the next task"), skip, "primary lab-onward", "onward");
  return button(t("Hint"), showHint, "", "hint");
}

/** Takes back a mistake, and the commands after it. @param {import("./protocol").SetbackView} setback @param {TaskActions} actions */
export function undoButton({ undoCount }, { undo }) {
  const number = undoCount ?? 1;
  const label = number === 1 ? t("Undo") : t("Undo {number} commands", { number });
  return button(label, () => undo(number), "primary", "undo");
}

/** Returns to a skipped task. @param {string} task @param {number} index @param {Pick<TaskActions, "retry">} actions */
export function retryButton(task, index, { retry }) {
  const label = t("Retry task {number}", { number: index + 1 });
  const text = t(
    "The cluster returns to the start of that task. When you have finished it, labkit repeats your work in the later tasks.",
  );
  const ask = async () => {
    if (await askToChoose(label, [text], [{ value: true, label: t("Retry the task") }])) retry(task);
  };
  return button(label, ask, "small", "undo");
}

/** @param {Step} step */
export function doneTitle({ results, index, passesVisibleChecks }) {
  if (passesVisibleChecks) return t("The visible checks pass. Make sure that your work meets the whole task.");
  return results.currentTask === null ? t("All tasks are done.") : t("Task {number} is done.", { number: index + 1 });
}

/** @param {string} lab */
function linkToNextLab(lab) {
  /** @param {string} label @param {Record<string, string>} attributes */
  const link = (label, attributes) =>
    element("a", { class: "button primary lab-onward", ...attributes }, icon("onward"), label);
  if (itemOfLab(lab) || questionOfReview(lab)) return link(t("Back to the review"), { href: REVIEW_URL });
  if (isDrill(lab)) return link(t("Next drill"), { href: location.pathname });
  const head = document.querySelector(".lab-head");
  const href = head?.getAttribute("data-next-page");
  return href ? link(t("Next lab"), { href, title: head?.getAttribute("data-next-title") ?? "" }) : "";
}

/** Returns whether the reader wants to leave an unfinished task. Asks unless that costs nothing. @param {Step} step */
export async function mayLeave({ results: { exam }, task, index, passesVisibleChecks }) {
  if (exam?.anyOrder) return true;
  const stay = t("Stay in this task");
  if (exam || passesVisibleChecks) {
    const wayBack = !exam || exam.allowsUndo ? t("Undo brings you back to this task.") : t("This exam has no undo.");
    const text = `${t("The current task ends, and is graded as it is now.")} ${wayBack}`;
    return askToChoose(t("Go on to the next task"), [text], [{ value: true, label: t("End this task") }], stay);
  }
  const points = openPoints(task);
  const cost =
    points > 0
      ? plural(
          "This task is not done. If you skip it, you lose up to {count} point.",
          "This task is not done. If you skip it, you lose up to {count} points.",
          points,
        )
      : t("The current task ends, and is graded as it is now.");
  const title = t("Skip task {number}?", { number: index + 1 });
  return askToChoose(
    title,
    [`${cost} ${t("You can retry it later.")}`],
    [{ value: true, label: t("Skip the task") }],
    stay,
  );
}
