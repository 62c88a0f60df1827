// The bar below the workbench. Wherever the text is scrolled, it shows the current task, its first open check with what
// labkit found, and the points.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { checkButton, checkTitle, shortFinding, verdictMark } from "./check-list.js";
import { prose, redraw } from "./controls.js";
import { passes, verdictOf } from "./step.js";
import { doneTitle, mainAction, undoButton } from "./task-actions.js";

/** @import { CheckView, TaskView } from "./protocol" */
/** @import { Step } from "./step.js" */
/** @import { TaskActions } from "./task-actions.js" */

export class TaskBar {
  element = element("div", { class: "lab-task-bar", hidden: "" });
  #meter = element("div", { class: "lab-meter", "aria-hidden": "true" });
  #task = element("button", { type: "button", class: "lab-task", hidden: "" });
  #finding = element("button", { type: "button", class: "lab-finding" });
  #busy = element("span", { class: "lab-checking", hidden: "" }, t("Checking…"));
  #buttons = element("div", { class: "lab-task-buttons" });
  #points = element("span", { class: "badge lab-points", role: "status", hidden: "" });
  #announcement = element("p", { class: "visually-hidden", role: "status" });
  #actions;
  #note = "";
  /** @type {Step | undefined} */
  #step;

  /** @param {TaskActions} actions @param {HTMLElement[]} controls They follow the points. */
  constructor(actions, controls) {
    this.#actions = actions;
    this.#task.addEventListener("click", actions.showTask);
    this.#finding.addEventListener("click", actions.showChecks);
    const totals = element("div", { class: "lab-totals" }, this.#busy, this.#points, ...controls);
    this.element.append(this.#meter, this.#task, this.#finding, this.#buttons, totals, this.#announcement);
  }

  /** @param {Step} step */
  update(step) {
    const { tasks, currentTask, exam, points, pointsMax, setback, isAttempted } = step.results;
    this.#step = step;
    this.element.classList.toggle("done", step.isDone);
    this.#meter.replaceChildren(...tasks.map(meterOf));
    const place = `${step.index + 1}/${tasks.length}`;
    this.#task.hidden = false;
    this.#task.replaceChildren(
      element("strong", {}, currentTask === null ? t("All done") : t("Task {place}", { place })),
      element("span", {}, ...prose(localized(step.task.title))),
    );
    this.#showFinding();
    const check = setback ? undefined : firstOpenCheck(step);
    // A trial has nothing to show before the first attempt.
    const toCheck = check && (isAttempted || !check.isTrial) ? checkButton(check, this.#actions) : "";
    redraw(this.#buttons, toCheck, setback ? undoButton(setback, this.#actions) : mainAction(step, this.#actions));
    this.#points.hidden = Boolean(exam);
    this.#points.classList.toggle("passed", points === pointsMax);
    announce(this.#points, `${points} / ${pointsMax}`);
    announce(this.#announcement, step.isDone ? doneTitle(step) : obstacleOf(step));
  }

  /** Shows other controls in place of the task. @param {HTMLElement} controls */
  replaceTask(controls) {
    this.#meter.remove();
    this.#task.replaceWith(controls);
  }

  /** Explains why the results are not up to date. @param {string} note */
  showNote(note) {
    if (note === this.#note) return;
    this.#note = note;
    this.#showFinding();
  }

  /** @param {boolean} isBusy */
  showBusy(isBusy) {
    this.#busy.hidden = !isBusy;
  }

  #showFinding() {
    const step = this.#step;
    const warning = this.#note || (step ? obstacleOf(step) : "");
    const check = step && firstOpenCheck(step);
    /** @type {(Node | string)[]} */
    let parts = [];
    if (warning) parts = [element("span", { class: "warning" }, ...prose(warning))];
    else if (step?.isDone) parts = [verdictMark("passed"), element("strong", {}, doneTitle(step))];
    else if (check) parts = summaryOf(check);
    this.#finding.replaceChildren(...parts);
    this.element.hidden = !step && !warning;
  }
}

/** Returns what stands in the reader's way, apart from the checks. @param {Step} step */
function obstacleOf({ results: { setback, missingSteps } }) {
  return localized(setback?.text ?? missingSteps[0]);
}

/** A broken rule comes first, because more work cannot mend it. @param {Step} step */
function firstOpenCheck({ results, task }) {
  const open = results.exam ? [] : task.checks.filter((check) => !passes(check));
  const evaluated = open.filter(({ verdict }) => verdict !== "skipped");
  return evaluated.find((check) => verdictOf(check) === "failed") ?? evaluated.at(0) ?? open.at(0);
}

/** @param {CheckView} check */
function summaryOf(check) {
  const finding = shortFinding(check);
  return [
    verdictMark(verdictOf(check)),
    element("span", { class: "title" }, ...checkTitle(check.title)),
    finding.length > 0 ? element("span", { class: "found" }, ...finding) : "",
  ];
}

/** A screen reader would read the same text again. @param {HTMLElement} status @param {string} text */
function announce(status, text) {
  if (status.textContent !== text) status.textContent = text;
}

/** Draws one segment for each check of a task. @param {TaskView} task */
function meterOf({ checks, begun }) {
  const segments = checks.map((check) => element("span", { "data-verdict": begun ? verdictOf(check) : "skipped" }));
  return element("span", {}, ...segments);
}
