// The panel with the current task, its checks and its hints. It also marks the checks in the text of the page. Folded, it
// is a line with the next check, and unfolds by itself for a hint, a failure or an explanation.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { recordProgress } from "../book/progress.js";
import { answerButton, checkList, verdictOf } from "./check-list.js";
import { button, icon, prose } from "./controls.js";
import { Divider } from "./divider.js";
import { ExamClock, ExamTasks } from "./exam.js";
import { GiveUp } from "./give-up.js";
import { followChecks } from "./news.js";
import { followPreferences, prefer, preference } from "./preferences.js";
import { Submit } from "./submit.js";
import { showTrial } from "./trial.js";

/** @import { Notices } from "./notices.js" */
/** @import { CheckResults, CheckView, Hints, TaskView } from "./protocol" */
/** @import { Session } from "./session.js" */

/** In a lower window, the checks are folded until the reader chooses. */
const UNFOLDED_HEIGHT_PX = 850;

export class Checks {
  element = element("div", { class: "lab-checks", hidden: "" });
  #session;
  #examTasks;
  #actions;
  #meter = element("div", { class: "lab-meter", "aria-hidden": "true" });
  #task = element("a", { class: "lab-task" }, t("Checks"));
  #next = element("div", { class: "lab-next-check" });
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
  /** Identifies what the reader should see although the panel is folded. */
  #news = "";

  /** @param {Session} session @param {Notices} notices @param {(command: string) => void} insert */
  constructor(session, notices, insert) {
    this.#session = session;
    this.#examTasks = new ExamTasks(session, notices);
    const submit = new Submit(session, notices);
    this.exam = new ExamClock(session, () => submit.open());
    this.#actions = { insert, openTrial: (/** @type {CheckView} */ check) => this.#openTrial(check) };
    const showHint = () => notices.attempt(async () => this.#showHints(await session.request({ verb: "hint" })));
    this.#hintButton = button(t("Hint"), showHint, "small", "hint");
    this.#giveUp = new GiveUp(session, notices);
    this.#submitButton = submit.button;
    const flip = () => {
      const isExpanded = this.#body.hidden === true;
      prefer("checks", isExpanded ? "unfolded" : "folded");
      this.#expand(isExpanded);
    };
    const toggle = button(t("Checks"), flip, "small quiet icon lab-fold", "chevron");
    const head = element(
      "div",
      { class: "lab-checks-head" },
      toggle,
      this.#task,
      this.#next,
      this.#busy,
      this.#examTasks.element,
      this.#points,
      this.exam.badge,
      this.#hintButton,
      this.#giveUp.button,
      this.#submitButton,
    );
    this.#body.append(this.#note, this.#list, this.#hints);
    this.#body.setAttribute("aria-label", t("Checks of the current task"));
    const divider = new Divider(t("Height of the checks"), () =>
      (this.element.parentElement ?? head).getBoundingClientRect(),
    );
    this.element.append(divider.element, this.#meter, head, this.#body);
    /** @type {string | null | undefined} */
    let chosen;
    followPreferences(() => {
      const percent = divider.control({
        name: "checks-height",
        edge: "top",
        percent: [15, innerHeight < UNFOLDED_HEIGHT_PX ? 32 : 20, 60],
      });
      this.element.style.setProperty("--share", `${percent}%`);
      if (chosen !== preference("checks")) this.#expand(prefersUnfolded());
      chosen = preference("checks");
    });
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
    this.element.classList.toggle("folded", !isExpanded);
    this.element.querySelector(".lab-fold")?.setAttribute("aria-expanded", String(isExpanded));
  }

  /** Explains why the results are not up to date. @param {string} message */
  #showNote(message) {
    if (message) this.element.hidden = false;
    if (this.#note.textContent !== message) this.#note.textContent = message;
    // Folded, the line shows the note instead of the next check.
    this.#next.title = message;
  }

  /** @param {CheckResults} results */
  #show(results) {
    const { tasks, currentTask, exam, points, pointsMax } = results;
    this.#session.results = results;
    if (exam && !this.#session.isCopy) this.exam.set(exam.secondsLeft);
    const task = currentTask === null ? undefined : tasks[currentTask];
    // The hints may be about a check that has just passed. The button shows them again.
    const hasProgress = task?.id !== this.#taskId || points > this.#lastPoints;
    if (hasProgress) {
      this.#hints.replaceChildren();
      this.#body.scrollTop = 0;
    }
    this.#taskId = task?.id;
    this.#lastPoints = points;
    const score = `${points} / ${pointsMax}`;
    this.#points.hidden = Boolean(exam);
    if (this.#points.textContent !== score) this.#points.textContent = score;
    this.#points.classList.toggle("passed", !task);
    this.#submitButton.classList.toggle("primary", !task);
    this.#hintButton.hidden = !task || Boolean(exam);
    this.#giveUp.update(results);
    this.#examTasks.update(results);
    this.#showTitle(tasks, task);
    this.#meter.replaceChildren(...tasks.map(meterOf));
    const focused = this.element.querySelector("button:focus")?.getAttribute("value");
    this.#list.replaceChildren(...this.#describe(results, task));
    this.#showNext(results, task);
    this.#unfoldForNews(results, task, hasProgress);
    this.#findButton(focused)?.focus({ preventScroll: true });
    this.element.hidden = false;
    markText(tasks);
    // Better work may have come from another computer.
    const best = Math.min(Math.max(points, this.#session.work?.summary?.bestPoints ?? 0), pointsMax);
    if (!exam && this.#session.lab) recordProgress(this.#session.lab, best, pointsMax, results.gaveUp);
  }

  /** Shows the first open check in the line. @param {CheckResults} results @param {TaskView | undefined} task */
  #showNext({ questions, exam }, task) {
    const next = exam ? undefined : task?.checks.find(({ verdict }) => verdict !== "passed" && verdict !== "soFar");
    const insert = (/** @type {string} */ command) => {
      // The reader must know that a wrong answer has a cost.
      if (questions.find(({ id }) => id === (next?.question ?? next?.unanswered))?.limit) this.#expand(true);
      this.#actions.insert(command);
    };
    const checks = next ? [next] : [];
    this.#next.replaceChildren(checkList({ id: "next", checks }, questions, { ...this.#actions, insert }));
  }

  /**
   * The panel folds again when the reader has made progress.
   * @param {CheckResults} results @param {TaskView | undefined} task @param {boolean} hasProgress
   */
  #unfoldForNews({ questions, bugs, exam }, task, hasProgress) {
    const failures = exam
      ? []
      : (task?.checks ?? []).filter((check) => verdictOf(check) === "failed" && !check.unanswered);
    const news = [
      task ? (this.#list.querySelector(".lab-explanation")?.textContent ?? "") : "done",
      ...failures.map(({ id }) => id),
      ...questions.filter(({ isWrong, isOver }) => isWrong && !isOver).map(({ id, answer }) => `${id}=${answer}`),
      ...bugs,
    ].join("");
    if (news && news !== this.#news) this.#expand(true);
    else if (!news && hasProgress) this.#expand(prefersUnfolded());
    this.#news = news;
  }

  /** @param {string | null | undefined} wanted */
  #findButton(wanted) {
    return [...(this.#body.hidden ? this.#next : this.#list).querySelectorAll("button")].find(
      ({ value }) => value === wanted,
    );
  }

  /** @param {CheckView} check */
  async #openTrial(check) {
    await showTrial(this.#session, check);
    // The list has been drawn again in the meantime, so the browser cannot return the focus.
    (this.#findButton(`labkit trial ${check.id}`) ?? this.#task).focus();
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
      const text = this.#session.isInClass
        ? t("Every check passes. Read on to learn what happened.")
        : t("Every check passes. Choose Submit to download your submission, and read on to learn what happened.");
      const next = document.querySelector(".pager a[rel=next]")?.cloneNode(true) ?? "";
      const done = element("p", { class: "done" }, icon("check"), this.#session.isCopy ? t("All done") : text);
      return [...lines, done, explanationOf(tasks.at(-1)), element("p", { class: "next" }, next)];
    }
    if (!exam)
      return [
        ...lines,
        ...previousTask(tasks, tasks.indexOf(task)),
        checkList(task, questions, this.#actions),
        explanationOf(task),
      ];
    const rows = questions
      .filter(({ isOver }) => !isOver)
      .map(({ id, title }) =>
        element(
          "li",
          {},
          element("span", { class: "title" }, ...prose(localized(title))),
          answerButton(id, this.#actions.insert),
        ),
      );
    const rule = exam.anyOrder
      ? t("An exam shows no checks. Choose a number to open another task. Your work in all tasks counts.")
      : t("An exam shows no checks. When you have finished a task, run `labkit next`.");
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

const prefersUnfolded = () =>
  preference("checks") ? preference("checks") === "unfolded" : innerHeight >= UNFOLDED_HEIGHT_PX && innerWidth > 600;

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
