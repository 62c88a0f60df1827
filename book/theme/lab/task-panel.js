// The panel at the end of the current task's text: its checks, its hints, and the way to the next task.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { checkList, verdictMark } from "./check-list.js";
import { button, icon, prose, redraw } from "./controls.js";
import { doneTitle, mainAction, retryButton, undoButton } from "./task-actions.js";

/** @import { Hints, TaskView } from "./protocol" */
/** @import { Step } from "./step.js" */
/** @import { TaskActions } from "./task-actions.js" */

export class TaskPanel {
  #checks = element("div", {});
  #hints = element("div", { class: "lab-hints", role: "status" });
  footer = element("div", { class: "lab-panel-footer" });
  element = element(
    "section",
    { class: "lab-panel lab-live", tabindex: "-1", "aria-label": t("Checks of the current task") },
    this.#checks,
    this.#hints,
    this.footer,
  );
  #actions;
  #giveUpButton;
  #canSubmit;

  /** @param {TaskActions} actions @param {{ giveUpButton: HTMLElement, canSubmit: boolean }} options */
  constructor(actions, { giveUpButton, canSubmit }) {
    this.#actions = actions;
    this.#giveUpButton = giveUpButton;
    this.#canSubmit = canSubmit;
  }

  /** @param {Step} step */
  update(step) {
    const { exam, bugs, setback } = step.results;
    this.element.classList.toggle("done", step.isDone);
    redraw(
      this.#checks,
      element("p", { class: "label" }, t("Checks")),
      step.hasStepsLeft ? "" : missingSteps(step),
      ...bugs.map((bug) => element("p", { class: "notice failed" }, t("Bug in labkit: {bug}", { bug }))),
      exam ? element("p", { class: "muted" }, examRule(exam)) : checkList(step.task.checks, this.#actions),
      step.task.withheldNotice ? element("p", { class: "muted" }, localized(step.task.withheldNotice)) : "",
      step.hasStepsLeft ? missingSteps(step) : "",
      setback ? this.#setback(setback) : "",
    );
    redraw(this.footer, ...(step.isDone ? this.#conclusion(step) : this.#choices(step)));
  }

  /** @param {Hints} hints @param {string | undefined} taskId */
  showHints({ given, left, canGiveUp }, taskId) {
    const hints = given.filter(({ task }) => task === taskId);
    const rows = hints.map(({ text }) =>
      element("p", { class: "hint" }, icon("hint"), element("span", {}, ...prose(localized(text)))),
    );
    const notes = [describeHintsLeft(hints.length, left)];
    if (left === 0 && canGiveUp) notes.push(t("If you are stuck, choose Give up to read the solution."));
    this.#hints.replaceChildren(...rows, element("p", { class: "muted" }, notes.join(" ")));
    rows.at(-1)?.scrollIntoView({ block: "nearest" });
    this.footer.scrollIntoView({ block: "nearest" });
  }

  clearHints() {
    this.#hints.replaceChildren();
  }

  /** @param {import("./protocol").SetbackView} setback */
  #setback(setback) {
    const text = element("span", {}, ...prose(localized(setback.text)));
    return element("p", { class: "lab-setback" }, text, undoButton(setback, this.#actions));
  }

  /** @param {Step} step */
  #choices(step) {
    const { skip, openNext } = this.#actions;
    if (step.hasStepsLeft) {
      const label = t("Open task {number} anyway", { number: step.index + 2 });
      return step.isLast ? [] : [button(label, openNext, "small quiet")];
    }
    if (step.results.exam) return step.isLast ? [] : [button(t("Go on to the next task"), skip)];
    if (step.passesVisibleChecks) {
      return [
        element("p", { class: "lab-done" }, verdictMark("passed"), doneTitle(step)),
        mainAction(step, this.#actions),
      ];
    }
    const leave = step.isLast ? this.#giveUpButton : button(t("Skip this task…"), skip, "small quiet");
    return [mainAction(step, this.#actions), leave];
  }

  /** @param {Step} step */
  #retries(step) {
    return step.results.tasks.flatMap(({ id, state }, index) =>
      state === "skipped" ? retryButton(id, index, this.#actions) : [],
    );
  }

  /** @param {Step} step */
  #conclusion(step) {
    const advice = t("If this lab is an assignment, choose Submit to download your work.");
    return [
      element("p", { class: "lab-done" }, verdictMark("passed"), doneTitle(step)),
      explanationOf(step.task),
      ...(step.isLast ? this.#retries(step) : []),
      step.isLast && this.#canSubmit ? element("p", { class: "advice" }, advice) : "",
      mainAction(step, this.#actions),
    ];
  }
}

/** @param {number} given @param {number} left */
function describeHintsLeft(given, left) {
  if (left > 0) return t("Hints left: {left}", { left });
  return given > 0 ? t("No more hints for now.") : t("There are no hints for the remaining checks.");
}

/** Shows what the task needs, or the steps that are left after its checks. @param {Step} step */
function missingSteps({ results, hasStepsLeft }) {
  if (results.missingSteps.length === 0) return "";
  const heading = hasStepsLeft
    ? t("The checks have passed, but the task is not finished:")
    : t("Before you go on with this task:");
  const rows = results.missingSteps.map((text) => element("span", {}, ...prose(localized(text))));
  return element("p", { class: "lab-missing" }, element("strong", {}, heading), ...rows);
}

/** @param {import("./protocol").ExamView} exam */
function examRule({ anyOrder }) {
  return anyOrder
    ? t("An exam shows no checks. Choose a number to open another task. Your work in all tasks counts.")
    : t("An exam shows no checks. Test your work before you go on.");
}

/** In the text, an indented line is a command. @param {TaskView} task */
function explanationOf(task) {
  const text = localized(task.explanation).replace(/^ {4}(.+)$/gm, "`$1`");
  return text ? element("p", { class: "lab-explanation" }, ...prose(text)) : "";
}
