// The panel with the current task, its checks and its hints. It also marks the checks in the text of the page.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { recordProgress } from "../book/progress.js";
import { answerButton, checkList, verdictOf } from "./check-list.js";
import { button, icon, prose } from "./controls.js";
import { GiveUp } from "./give-up.js";
import { followChecks } from "./news.js";
import { submit } from "./submit.js";
import { showTrial } from "./trial.js";

/** @import { Notices } from "./notices.js" */
/** @import { CheckResults, CheckView, Hints, TaskView } from "./protocol" */
/** @import { Session } from "./session.js" */

export class Checks {
  #session;
  #insert;
  #meter = element("div", { class: "lab-meter", "aria-hidden": "true" });
  #task = element("a", { class: "lab-task" }, t("Checks"));
  #busy = element("span", { class: "lab-checking", hidden: "" }, t("Checking…"));
  #points = element("span", { class: "badge lab-points", role: "status" });
  #body = element("div", { class: "lab-checks-body", tabindex: "0", role: "group" });
  #note = element("p", { class: "note" });
  #list = element("div", {});
  #hints = element("div", { class: "lab-hints", role: "status" });
  #hintButton;
  #giveUp;
  #submitButton;
  /** @type {string | undefined} */
  #taskId;
  #lastPoints = 0;

  /** @param {Session} session @param {Notices} notices @param {(command: string) => void} insert */
  constructor(session, notices, insert) {
    this.#session = session;
    this.#insert = insert;
    const showHint = () => notices.attempt(async () => this.#showHints(await session.request({ verb: "hint" })));
    this.#hintButton = button(t("Hint"), showHint, "small", "hint");
    this.#giveUp = new GiveUp(session, notices);
    this.#submitButton = button(t("Submit"), () => submit(session), "small", "download");
    const label = t("Checks");
    const toggle = button(
      label,
      () => this.#expand(this.#body.hidden === true),
      "small quiet icon lab-fold",
      "chevron",
    );
    const head = element(
      "div",
      { class: "lab-checks-head" },
      toggle,
      this.#task,
      this.#busy,
      this.#points,
      this.#hintButton,
      this.#giveUp.button,
      this.#submitButton,
    );
    this.#body.append(this.#note, this.#list, this.#hints);
    this.#body.setAttribute("aria-label", t("Checks of the current task"));
    this.element = element("div", { class: "lab-checks", hidden: "" }, this.#meter, head, this.#body);
    this.#expand(true);
    session.on("started", () => this.#hints.replaceChildren());
    this.refresh = followChecks(session, {
      onResults: (results) => this.#show(results),
      onNote: (message) => this.#showNote(message),
      onBusy: (isBusy) => this.#busy.toggleAttribute("hidden", !isBusy),
    });
  }

  /** @param {boolean} isExpanded */
  #expand(isExpanded) {
    this.#body.hidden = !isExpanded;
    this.element.querySelector(".lab-fold")?.setAttribute("aria-expanded", String(isExpanded));
  }

  /** Explains why the results are not up to date. @param {string} message */
  #showNote(message) {
    if (message) this.element.hidden = false;
    if (this.#note.textContent !== message) this.#note.textContent = message;
  }

  /** @param {CheckResults} results */
  #show(results) {
    const { tasks, currentTask, exam, points, pointsMax } = results;
    const minutes = exam && Math.ceil(exam.secondsLeft / 60);
    const task = currentTask === null ? undefined : tasks[currentTask];
    // The hints may be about a check that has just passed. The button shows them again.
    if (task?.id !== this.#taskId || points > this.#lastPoints) {
      this.#hints.replaceChildren();
      this.#body.scrollTop = 0;
    }
    this.#taskId = task?.id;
    this.#lastPoints = points;
    const score = exam ? t("{minutes} min left", { minutes }) : `${points} / ${pointsMax}`;
    if (this.#points.textContent !== score) this.#points.textContent = score;
    this.#points.classList.toggle("passed", !task);
    this.#submitButton.classList.toggle("primary", !task);
    this.#hintButton.hidden = !task || Boolean(exam);
    this.#giveUp.update(results);
    this.#showTitle(tasks, task);
    this.#meter.replaceChildren(...tasks.map(meterOf));
    const focused = this.#list.querySelector("button:focus")?.getAttribute("value");
    this.#list.replaceChildren(...this.#describe(results, task));
    this.#findButton(focused)?.focus({ preventScroll: true });
    this.element.hidden = false;
    markText(tasks);
    if (!exam && this.#session.lab) recordProgress(this.#session.lab, points, pointsMax, results.gaveUp);
  }

  /** @param {string | null | undefined} wanted */
  #findButton(wanted) {
    return [...this.#list.querySelectorAll("button")].find(({ value }) => value === wanted);
  }

  /** @param {CheckView} check */
  async #openTrial(check) {
    await showTrial(this.#session, check);
    // The list has been drawn again in the meantime, so the browser cannot return the focus.
    (this.#findButton(`labkit trial ${check.id}`) ?? this.#body).focus();
  }

  /** @param {TaskView[]} tasks @param {TaskView | undefined} task */
  #showTitle(tasks, task) {
    const place = task && `${tasks.indexOf(task) + 1}/${tasks.length}`;
    this.#task.replaceChildren(
      element("strong", {}, task ? t("Task {place}", { place }) : t("All done")),
      element("span", {}, ...prose(localized(task?.title))),
    );
    this.#task.href = `#task-${(task ?? tasks.at(-1))?.id}`;
  }

  /** @param {CheckResults} results @param {TaskView | undefined} task */
  #describe({ tasks, questions, exam, bugs }, task) {
    const lines = bugs.map((bug) => element("p", { class: "bug" }, t("Bug in labkit: {bug}", { bug })));
    if (!task) {
      const text = t(
        "Every check passes. Choose Submit to download your submission, and read on to learn what happened.",
      );
      const next = document.querySelector(".pager a[rel=next]")?.cloneNode(true) ?? "";
      const done = element("p", { class: "done" }, icon("check"), text);
      return [...lines, done, explanationOf(tasks.at(-1)), element("p", { class: "next" }, next)];
    }
    if (!exam)
      return [
        ...lines,
        ...previousTask(tasks, tasks.indexOf(task)),
        checkList(task, questions, { insert: this.#insert, openTrial: (check) => this.#openTrial(check) }),
        explanationOf(task),
      ];
    const rows = questions
      .filter(({ isOver }) => !isOver)
      .map(({ id, title }) =>
        element(
          "li",
          {},
          element("span", { class: "title" }, ...prose(localized(title))),
          answerButton(id, this.#insert),
        ),
      );
    const rule = t("An exam shows no checks. When you have finished a task, run `labkit next`.");
    return [...lines, element("p", { class: "muted" }, ...prose(rule)), element("ul", {}, ...rows)];
  }

  /** @param {Hints} hints */
  #showHints({ given, left }) {
    const hints = given.filter(({ task }) => task === this.#taskId);
    const rows = hints.map(({ text }) =>
      element("p", { class: "hint" }, icon("hint"), element("span", {}, ...prose(localized(text)))),
    );
    const rest = left > 0 ? t("Hints left: {left}", { left }) : t("No more hints for now.");
    this.#hints.replaceChildren(...rows, element("p", { class: "muted" }, rest));
    this.#expand(true);
    this.#body.scrollTop = this.#body.scrollHeight;
  }
}

/** Draws one segment for each check of a task. @param {TaskView} task */
function meterOf({ checks, begun }) {
  const segments = checks.map((check) => element("span", { "data-verdict": begun ? verdictOf(check) : "skipped" }));
  return element("span", { style: `flex: ${checks.length}` }, ...segments);
}

/** Reports the end of the previous task, until the reader has earned points in this one. @param {TaskView[]} tasks @param {number} index */
function previousTask(tasks, index) {
  if (index === 0 || tasks[index].checks.some(({ verdict }) => verdict === "passed")) return [];
  const isComplete = tasks[index - 1].checks.every(({ points, pointsMax }) => points === pointsMax);
  if (!isComplete) return [];
  const link = element("a", { href: `#task-${tasks[index].id}` }, t("Read task {number}", { number: index + 1 }));
  const text = t("Task {number} is done.", { number: index });
  return [element("p", { class: "done" }, icon("check"), text, link), explanationOf(tasks[index - 1])];
}

/** In the text, an indented line is a command. @param {TaskView | undefined} task */
function explanationOf(task) {
  const text = localized(task?.explanation).replace(/^ {4}(.+)$/gm, "`$1`");
  return text ? element("p", { class: "lab-explanation" }, ...prose(text)) : "";
}

/** @param {TaskView[]} tasks */
function markText(tasks) {
  for (const task of tasks) {
    const section = document.getElementById(`task-${task.id}`);
    for (const check of task.checks) {
      const row = section?.querySelector(`[data-check="${CSS.escape(check.id)}"]`);
      row?.setAttribute("data-verdict", task.begun ? verdictOf(check) : "notYet");
    }
  }
}
