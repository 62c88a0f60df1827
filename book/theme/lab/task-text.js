// The tasks in the text of a lab's page. While the lab runs, their cards show their state, and the text of a task that
// has not begun is folded. This file only marks the blocks: without the workbench, task.css leaves the page a book.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, prose } from "./controls.js";
import { verdictOf } from "./step.js";
import { retryButton } from "./task-actions.js";

/** @import { TaskView } from "./protocol" */
/** @import { Step } from "./step.js" */

/**
 * @typedef {object} Section
 * @property {HTMLElement} card
 * @property {HTMLElement} status
 * @property {HTMLElement} retry
 * @property {Element[]} before The sections since the previous task, which lead up to this one.
 * @property {Element[]} after The instructions.
 */

/** Matches the first block after the instructions of a task. `labkit task` divides the page in the same way. */
const TASK_END = ".task, h1, h2, :is(h3, h4):has(+ .task), details.results, details.afterwards";

export class TaskText {
  /** @type {Section[]} */
  #sections = [];
  /** A guided lab's whole text stays open, and the reader scrolls it. */
  isGuided = document.querySelector(".lab-start[data-guided]") !== null;

  /** @param {TaskView[]} tasks @param {{ retry(task: string): void }} actions */
  constructor(tasks, actions) {
    for (const [index, task] of tasks.entries()) {
      const card = document.getElementById(`task-${task.id}`) ?? addCard(task, index);
      const status = element("span", { class: "status lab-live" });
      const between = index === 0 ? [] : blocksAfter(this.endOf(index - 1), ".task");
      const before = between.at(-1)?.nextElementSibling === card ? between : [];
      const after = blocksAfter(card, TASK_END);
      card.tabIndex = -1;
      card.querySelector(".kind")?.after(status);
      if (after.length > 0 && !this.isGuided) card.append(readAheadButton([...before, ...after]));
      const retry = element("p", { class: "lab-retry lab-live" }, retryButton(task.id, index, actions));
      card.append(retry);
      this.#sections.push({ card, status, retry, before, after });
    }
  }

  /** @param {Step} step */
  update(step) {
    for (const [index, { card, status, retry, before, after }] of this.#sections.entries()) {
      const { state, label } = stateOf(step, index);
      card.dataset.state = state;
      card.ariaCurrent = index === step.index ? "step" : null;
      status.textContent = label;
      retry.hidden = step.results.tasks[index].state !== "skipped";
      markChecks(card, step.results.tasks[index]);
      const isFolded = state === "later" && !this.isGuided;
      for (const block of [...before, ...after]) block.classList.toggle("lab-later", isFolded);
    }
  }

  /** @param {number} index */
  cardOf(index) {
    return this.#sections[index].card;
  }

  /** Opens the collapsed sections that contain a task. @param {number} index */
  unfold(index) {
    for (const details of document.querySelectorAll("details")) {
      if (details.contains(this.cardOf(index))) details.open = true;
    }
  }

  /** Returns the last block of a task. @param {number} index */
  endOf(index) {
    return this.#sections[index].after.at(-1) ?? this.cardOf(index);
  }

  /** Returns the block at which the reader begins a task. @param {number} index */
  startOf(index) {
    return this.#sections[index].before[0] ?? this.cardOf(index);
  }

  /** Returns the heading of the text before the first task. */
  introduction() {
    return this.cardOf(0).parentElement?.querySelector(":scope > :is(h1, h2, .task)") ?? this.cardOf(0);
  }

  /** Returns the block that `{{question ID}}` has become. @param {number} index @param {string} question */
  questionBlock(index, question) {
    return this.#sections[index].after.find((block) => block.getAttribute("data-question") === question);
  }

  /** Returns the command with which the instructions ask a question, unless it is folded. @param {number} index @param {string} question */
  answerCommand(index, question) {
    const blocks = this.#sections[index].after.filter((block) => block.matches("pre"));
    const commands = blocks.flatMap((block) => [...block.querySelectorAll(".lab-command")]);
    return commands.find((command) => command.querySelector("button")?.value === `labkit answer ${question} `);
  }

  /** Returns the row of a table that has the id of a question, and then its wording. @param {number} index @param {string} question */
  questionRow(index, question) {
    const rows = this.#sections[index].after.flatMap((block) => [...block.querySelectorAll("tr")]);
    return rows.find(({ cells }) => cells.length === 2 && cells[0].matches("td") && cells[0].textContent === question);
  }
}

/** @param {Element} start @param {string} end A selector. */
function blocksAfter(start, end) {
  const blocks = [];
  for (let block = start.nextElementSibling; block && !block.matches(end); block = block.nextElementSibling) {
    blocks.push(block);
  }
  return blocks;
}

/** Adds the card that the text lacks. The ticket of a drill has none, because all drills share it. @param {TaskView} task @param {number} index */
function addCard({ id, title }, index) {
  const label = element(
    "p",
    { class: "label" },
    element("span", { class: "kind" }, `${t("Task")} ${index + 1}`),
    element("span", { class: "title" }, ...prose(localized(title))),
  );
  const card = element("section", { class: "task lab-live", id: `task-${id}` }, label);
  const startOfDrill = document.querySelector("[data-application] > .lab-start");
  if (startOfDrill) startOfDrill.after(card);
  else document.querySelector("main")?.append(card);
  return card;
}

/** @param {Element[]} blocks */
function readAheadButton(blocks) {
  const flip = () => {
    const isShown = made.ariaExpanded !== "true";
    made.ariaExpanded = String(isShown);
    for (const block of blocks) block.classList.toggle("lab-read-ahead", isShown);
  };
  const made = button(t("Read ahead"), flip, "small quiet lab-live", "chevron");
  made.ariaExpanded = "false";
  return made;
}

/** @param {Step} step @param {number} index */
function stateOf({ results: { exam, tasks }, index: current, isDone }, index) {
  if (index === current && !isDone) return { state: "current", label: "" };
  // The reader may have been in any task of such an exam.
  if (exam?.anyOrder) return { state: "later", label: t("Not open") };
  if (index > current) return { state: "later", label: t("Not begun") };
  if (exam) return { state: "ended", label: t("Ended", { context: "task" }) };
  if (tasks[index].state === "done") return { state: "done", label: t("Done", { context: "task" }) };
  return { state: "ended", label: t("Skipped", { context: "task" }) };
}

/** @param {HTMLElement} card @param {TaskView} task */
function markChecks(card, { checks, begun }) {
  for (const check of checks) {
    const row = card.querySelector(`[data-check="${CSS.escape(check.id)}"]`);
    row?.setAttribute("data-verdict", begun ? verdictOf(check) : "notYet");
  }
}
