// The side of the wall: raised hands, who still has time, the checks at which students are stuck, wrong answers, and votes.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, openDialog, prose } from "../lab/controls.js";
import { timeUntil, withOwnTime } from "./exam-times.js";
import { redraw, showFailure } from "./parts.js";
import { byName } from "./staff.js";

/** @import { Poll, WallStudent } from "./protocol" */

const ROWS_MAX = 6;
const NAMES_MAX = 5;

export class Panels {
  element = element("aside", { class: "wall-panels", tabindex: "0", "aria-label": t("Who needs help") });
  #staff;
  /** The number of votes in each quiz, with the one that changed last at the end. @type {Map<string, number>} */
  #totals = new Map();

  /** @param {import("./staff.js").Staff} staff */
  constructor(staff) {
    this.#staff = staff;
  }

  draw() {
    const panels = [this.#hands(), this.#ownTime(), this.#stuck(), this.#wrongAnswers(), this.#votes()].filter(Boolean);
    const calm = element(
      "p",
      { class: "wall-calm" },
      t("Raised hands, students who are stuck, wrong answers and votes appear here."),
    );
    redraw(this.element, ...(panels.length > 0 ? panels : [calm]));
    // Nobody scrolls a projector, so each list shows as many rows as fit.
    for (const rows of [ROWS_MAX, 3, 2, 1]) {
      this.element.dataset.rows = `${rows}`;
      if (this.element.scrollHeight <= this.element.clientHeight) break;
    }
  }

  #hands() {
    const staff = this.#staff;
    const raised = staff.wall.students.filter(({ secondsWithHand }) => secondsWithHand !== null);
    raised.sort((one, other) => (other.secondsWithHand ?? 0) - (one.secondsWithHand ?? 0));
    const rows = raised.slice(0, ROWS_MAX).map((student) => {
      const { key, secondsWithHand } = student;
      const lower = button(
        t("Lower the hand"),
        () => staff.post("hand", { key }).catch(showFailure),
        "quiet icon",
        "check",
      );
      lower.dataset.key = `lower ${key}`;
      const wait = element("small", {}, t("{minutes} min", { minutes: Math.ceil(((secondsWithHand ?? 0) + 1) / 60) }));
      return element("li", { class: "wall-hand" }, staff.chip(student), wait, lower);
    });
    return panel(t("Raised hands"), raised.length, rows, "hand");
  }

  #ownTime() {
    const staff = this.#staff;
    const students = withOwnTime(staff);
    const rows = students.slice(0, ROWS_MAX).map((student) => {
      const left = element("small", {}, t("{time} left", { time: timeUntil(staff, student.hasTimeUntil ?? "") }));
      return element("li", { class: "wall-hand" }, staff.chip(student), left);
    });
    return panel(t("Still have time"), students.length, rows, "votes");
  }

  #stuck() {
    const staff = this.#staff;
    const stuck = staff.wall.students.filter((student) => staff.isStuck(student));
    stuck.sort((one, other) => (other.work?.secondsSinceProgress ?? 0) - (one.work?.secondsSinceProgress ?? 0));
    /** @type {Map<string, WallStudent[]>} */
    const byCheck = new Map();
    for (const student of stuck) {
      const check = localized(student.work?.check ?? staff.lab?.tasks[student.work?.task ?? 0].title);
      byCheck.set(check, [...(byCheck.get(check) ?? []), student]);
    }
    const groups = [...byCheck].sort(([, one], [, other]) => other.length - one.length).slice(0, ROWS_MAX);
    const rows = groups.map(([check, students]) => {
      const shown = staff.hidesNames ? [] : students.slice(0, NAMES_MAX);
      const names = element("div", { class: "wall-names" }, ...shown.map((student) => staff.chip(student)));
      return countedRow(students.length, element("p", {}, ...prose(check)), shown.length > 0 ? names : "");
    });
    return panel(t("Stuck"), stuck.length, rows, "stuck");
  }

  #wrongAnswers() {
    const answers = this.#staff.wall.wrongAnswers.toSorted((one, other) => other.count - one.count);
    const rows = answers.slice(0, ROWS_MAX).map(({ question, answer, count }) => {
      return countedRow(
        count,
        element(
          "p",
          { class: "wall-answer" },
          element("code", {}, answer),
          element("small", {}, ...prose(localized(question))),
        ),
      );
    });
    return panel(t("Common wrong answers"), "", rows, "wrong");
  }

  #votes() {
    const { votes } = this.#staff.wall;
    for (const poll of votes) {
      if (this.#totals.get(poll.quiz) === totalOf(poll)) continue;
      this.#totals.delete(poll.quiz);
      this.#totals.set(poll.quiz, totalOf(poll));
    }
    const [latest] = this.#polls();
    if (!latest) return "";
    const enlarge = button(t("Show all, large"), () => this.#showVotes(), "quiet");
    enlarge.dataset.key = "votes";
    return panel(t("Votes"), enlarge, [element("li", {}, bars(latest))], "votes");
  }

  /** Returns the quizzes, the one with the latest vote first. */
  #polls() {
    const order = [...this.#totals.keys()];
    return this.#staff.wall.votes.toSorted((one, other) => order.indexOf(other.quiz) - order.indexOf(one.quiz));
  }

  #showVotes() {
    const { followers } = this.#staff;
    const content = element("div", { class: "wall-polls", tabindex: "0" });
    const draw = () => redraw(content, ...this.#polls().map(bars));
    draw();
    followers.add(draw);
    const dialog = openDialog(t("Votes"), content);
    dialog.classList.add("wall-large");
    dialog.addEventListener("close", () => followers.delete(draw));
  }
}

/** @param {string} title @param {number | string | Node} extra @param {Node[]} rows @param {string} kind */
function panel(title, extra, rows, kind) {
  if (rows.length === 0) return "";
  const beside = typeof extra === "number" ? element("strong", {}, `${extra}`) : extra;
  return element(
    "section",
    { class: kind },
    element("header", {}, element("h2", {}, title), beside),
    element("ul", {}, ...rows),
  );
}

/** @param {number} count @param {(Node | string)[]} content */
const countedRow = (count, ...content) =>
  element("li", { class: "wall-counted" }, element("strong", {}, `${count}`), element("div", {}, ...content));

/** @param {Poll} poll */
const totalOf = ({ choices }) => choices.reduce((sum, { count }) => sum + count, 0);

/** Choices with the same number are translations of each other. The commonest text stands for them. @param {Poll} poll */
function bars(poll) {
  /** @type {Map<string, Poll["choices"][number]>} */
  const merged = new Map();
  for (const { choice, count } of poll.choices.toSorted((one, other) => other.count - one.count)) {
    const number = choice.match(/^\d+\. /)?.[0] ?? choice;
    const known = merged.get(number) ?? { choice, count: 0 };
    merged.set(number, { ...known, count: known.count + count });
  }
  const rows = [...merged.values()]
    .sort((one, other) => byName(one.choice, other.choice))
    .map(({ choice, count }) =>
      element(
        "p",
        { class: "wall-bar", style: `--share: ${count / totalOf(poll)}` },
        element("span", {}, choice),
        element("strong", {}, `${count}`),
      ),
    );
  return element("div", { class: "wall-poll" }, element("h3", {}, poll.question), ...rows);
}
