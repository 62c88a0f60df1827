// Keeps the page at the lab's current task: the cards in the text, the task's questions and panel, and the bar.

import { localized, t } from "../book/messages.js";
import { recordProgress } from "../book/progress.js";
import { isExercise } from "../engine/edition.js";
import { AnswerForm } from "./answer-form.js";
import { prose } from "./controls.js";
import { ExamClock, ExamTasks } from "./exam.js";
import { GiveUp } from "./give-up.js";
import { askToKeepOnce } from "./keeping.js";
import { followChecks } from "./news.js";
import { questionControls } from "./practice-controls.js";
import { stepOf } from "./step.js";
import { Submit } from "./submit.js";
import { mayLeave } from "./task-actions.js";
import { TaskBar } from "./task-bar.js";
import { TaskPanel } from "./task-panel.js";
import { TaskText } from "./task-text.js";

/** @import { Notices } from "./notices.js" */
/** @import { CheckResults } from "./protocol" */
/** @import { Session } from "./session.js" */
/** @import { Step } from "./step.js" */
/** @import { TaskActions } from "./task-actions.js" */
/** @typedef {Pick<TaskActions, "undo" | "retry" | "openTrial"> & { showText(): void }} Bench */

export class Tasks {
  #session;
  #notices;
  #bench;
  #checks;
  #examTasks;
  #giveUp;
  /** @type {TaskText | undefined} */
  #text;
  /** @type {Step | undefined} */
  #step;
  /** The forms of the current task by question, each with the parts of the text that it replaces. @type {Map<string, { form: AnswerForm, replaced: Element[] }>} */
  #questions = new Map();
  #hasJustStarted = false;
  /** A second click must not pass over a task. */
  #isAdvancing = false;

  /** @param {Session} session @param {Notices} notices @param {Bench} bench */
  constructor(session, notices, bench) {
    this.#session = session;
    this.#notices = notices;
    this.#bench = bench;
    this.#examTasks = new ExamTasks(session, notices);
    this.#giveUp = new GiveUp(session, notices);
    const submit = new Submit(session, notices);
    const actions = this.#actions();
    this.exam = new ExamClock(session, () => submit.open());
    this.bar = new TaskBar(actions, [this.#examTasks.element, this.exam.badge, submit.button]);
    if (session.practice) this.bar.replaceTask(questionControls(session.practice, bench.showText));
    this.panel = new TaskPanel(actions, { giveUpButton: this.#giveUp.button, canSubmit: !submit.button.hidden });
    // The bar repeats the panel's buttons only while they are out of view.
    const observer = new IntersectionObserver(
      (entries) => this.bar.element.classList.toggle("panel-in-view", entries.at(-1)?.isIntersecting),
      { rootMargin: "-80px 0px -40px" },
    );
    observer.observe(this.panel.footer);
    session.on("started", () => {
      this.#hasJustStarted = true;
    });
    this.#checks = followChecks(session, {
      onResults: (results) => this.#show(results),
      onNote: (note) => this.bar.showNote(note),
      onBusy: (isBusy) => this.bar.showBusy(isBusy),
    });
  }

  /** Checks again soon, because the reader has done something. */
  refresh() {
    this.#checks.refresh();
  }

  /** @returns {TaskActions} */
  #actions() {
    const { showText, undo, retry, openTrial } = this.#bench;
    return {
      undo,
      retry,
      openTrial,
      showTask: () => this.#showTask(),
      showChecks: () => {
        showText();
        this.panel.element.scrollIntoView({ block: "nearest" });
        this.panel.element.focus({ preventScroll: true });
      },
      showQuestion: (id) => {
        showText();
        this.#questions.get(id)?.form.reveal();
      },
      showHint: () =>
        this.#notices.attempt(async () => {
          const hints = await this.#session.request({ verb: "hint" });
          showText();
          this.panel.showHints(hints, this.#step?.task.id);
        }),
      openNext: () => this.#advance("openNext"),
      skip: () => this.#skip(),
    };
  }

  async #skip() {
    const asked = this.#step;
    // A terminal may open another task while the dialog waits.
    if (asked && (await mayLeave(asked)) && asked.index === this.#step?.index) await this.#advance("next");
  }

  /** @param {"openNext" | "next"} verb */
  async #advance(verb) {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    const views = [this.panel.element, this.bar.element];
    for (const view of views) view.ariaBusy = "true";
    await this.#notices.attempt(async () => this.#checks.accept(await this.#session.request({ verb })));
    for (const view of views) view.ariaBusy = null;
    this.#isAdvancing = false;
  }

  /** @param {CheckResults} results */
  #show(results) {
    const previous = this.#step;
    const step = stepOf(results);
    const isNewTask = step.index !== previous?.index;
    this.#step = step;
    this.#session.results = results;
    this.#text ??= new TaskText(results.tasks, this.#bench);
    this.#text.update(step);
    if (isNewTask) this.#enter(step, this.#text);
    // The hints may be about a check that has just passed. The button shows them again.
    if (isNewTask || this.#hasJustStarted || results.points > previous.results.points) this.panel.clearHints();
    if (results.exam && !this.#session.isCopy) this.exam.set(results.exam.secondsLeft);
    this.#examTasks.update(results);
    this.#giveUp.update(results);
    this.#showQuestions(step, this.#text);
    this.panel.update(step);
    this.bar.update(step);
    if (!this.#text.isGuided) this.#scroll(step, previous, this.#text);
    this.#hasJustStarted = false;
    this.#record(step);
  }

  /** @param {Step} step @param {Step | undefined} previous @param {TaskText} text */
  #scroll(step, previous, text) {
    if (previous && step.index !== previous.index) this.#showTask();
    else if (this.#hasJustStarted) this.#returnToTask(step, text);
    else if (step.isDone && step.isLast && !previous?.isDone) this.#showEnd();
  }

  /** Moves the panel to a task. @param {Step} step @param {TaskText} text */
  #enter({ index }, text) {
    for (const { form, replaced } of this.#questions.values()) {
      form.element.remove();
      for (const part of replaced) part.classList.remove("lab-replaced");
    }
    this.#questions.clear();
    text.unfold(index);
    text.endOf(index).after(this.panel.element);
  }

  /** @param {Step} step @param {TaskText} text */
  #showQuestions({ index, questions }, text) {
    for (const { id, title } of questions.filter(({ id }) => !this.#questions.has(id))) {
      const block = text.questionBlock(index, id);
      const command = block ? undefined : text.answerCommand(index, id);
      const row = command && text.questionRow(index, id);
      const wording = block?.firstElementChild ?? row?.cells[1];
      const name = command && questions.length === 1 ? t("Your answer", { context: "field" }) : localized(title);
      const label = wording ? [...wording.cloneNode(true).childNodes] : prose(name);
      const form = new AnswerForm(label, async (value) => {
        await this.#session.request({ verb: "answer", id, value });
        this.refresh();
      });
      const replaced = [block, command, row].filter((part) => part !== undefined);
      for (const part of replaced) part.classList.add("lab-replaced");
      if (block) block.after(form.element);
      else placeForm(form.element, command, this.panel.element);
      this.#questions.set(id, { form, replaced });
    }
    for (const question of questions) this.#questions.get(question.id)?.form.update(question);
  }

  #showTask() {
    if (!this.#text || !this.#step) return;
    this.#bench.showText();
    const { index } = this.#step;
    this.#text.startOf(index).scrollIntoView();
    const isTyping = document.activeElement?.closest(".lab-panes, dialog");
    if (!isTyping) this.#text.cardOf(index).focus({ preventScroll: true });
  }

  /** Shows the explanation of the last task, and unfolds the lesson that follows it. */
  #showEnd() {
    for (const lesson of document.querySelectorAll("details.afterwards")) lesson.setAttribute("open", "");
    this.panel.footer.scrollIntoView({ block: "nearest" });
  }

  /** Scrolls to the start of the task, unless the reader is in the middle of it. @param {Step} step @param {TaskText} text */
  #returnToTask({ index, results }, text) {
    // The first task builds on the introduction, and the start button comes before that.
    const isNewLab = index === 0 && !results.isAttempted;
    const start = isNewLab ? text.introduction() : text.startOf(index);
    const isPastStart = start.getBoundingClientRect().top < 0;
    const isBeforeEnd = this.panel.element.getBoundingClientRect().bottom > innerHeight / 3;
    if (!isPastStart || !isBeforeEnd) start.scrollIntoView();
  }

  /** @param {Step} step */
  #record({ results: { exam, points, pointsMax, gaveUp, isAttempted }, isDone, index }) {
    const { lab, work, isInClass } = this.#session;
    const hasWorkToLose = isDone || index > 0;
    if (hasWorkToLose && work && !isInClass) askToKeepOnce(this.panel.element);
    if (exam || !lab) return;
    // With a score, an exercise that was only opened would count as failed.
    if (isExercise(lab) && !isAttempted && !gaveUp) return;
    // Better work may have come from another computer.
    const best = Math.min(Math.max(points, work?.summary?.bestPoints ?? 0), pointsMax);
    recordProgress(lab, best, pointsMax, gaveUp);
  }
}

/** Without `{{question}}`, a form takes the place of its `labkit answer` command, or else comes before the panel. @param {Element} form @param {Element | undefined} command @param {Element} panel */
function placeForm(form, command, panel) {
  const block = command?.closest("pre");
  if (!block) return panel.before(form);
  // The commands of a block either find the answer, or follow it.
  if (block.querySelector("button")?.value.startsWith("labkit answer ")) return block.before(form);
  /** @type {Element} */
  let last = block;
  while (last.nextElementSibling?.matches(".lab-answer")) last = last.nextElementSibling;
  last.after(form);
}
