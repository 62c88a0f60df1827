// What the parts of the wall share: the instructor's requests, the last reply, and the way a student is shown.

import { language, localized, t } from "../book/messages.js";
import { element, store, stored } from "../book/page.js";
import { icon } from "../lab/controls.js";
import { copyLink } from "../lab/link.js";
import { post, read, request } from "./api.js";
import { examBook, linkToLab, showFailure } from "./parts.js";

/** @import { StaffCalls, Wall, WallStudent } from "./protocol" */

/** A page sends a pulse every five seconds, but none while its student reads another tab. */
const AWAY_SECONDS = 90;
const STUCK_MINUTES = 5;
const NAMES_KEY = "labkit-wall-hides-names";

export class Staff {
  /** The last reply. @type {Wall} */
  wall = {
    now: "",
    course: { en: "", ko: "" },
    assistant: null,
    joinLink: null,
    shortLink: null,
    problems: [],
    moved: null,
    grading: { revision: 0, isCurrent: true, toReview: 0, toMark: 0 },
    lab: "",
    labs: [],
    students: [],
    wrongAnswers: [],
    votes: [],
    announcements: [],
  };
  /** Without a choice, the server shows the busiest lab. */
  chosenLab = "";
  hidesNames = stored(NAMES_KEY) !== null;
  /** The number of changes that this page has made. */
  changes = 0;
  /** @type {Set<() => void>} */
  followers = new Set();
  #token;
  #repliedAtMs = 0;
  #lastRequest = 0;

  /** @param {string} token */
  constructor(token) {
    this.#token = token;
  }

  get lab() {
    return this.wall.labs.find(({ name }) => name === this.wall.lab);
  }

  /** The time of the server, whatever the date of this computer. */
  get nowMs() {
    return Date.parse(this.wall.now) + performance.now() - this.#repliedAtMs;
  }

  get isInstructor() {
    return this.wall.assistant === null;
  }

  /** Returns the number and the title of a lab. @param {string} name */
  titleOf(name) {
    const lab = this.wall.labs.find((lab) => lab.name === name);
    return lab ? `${lab.number} ${localized(lab.title)}`.trim() : name;
  }

  /** @param {string} path @param {import("./api.js").RequestOptions} [options] */
  get(path, options) {
    return request(this.#token, `staff/${path}`, options);
  }

  /**
   * @template {keyof StaffCalls} Path
   * @param {Path} path @param {StaffCalls[Path]["request"]} body @returns {Promise<StaffCalls[Path]["reply"]>}
   */
  ask(path, body) {
    return post(this.#token, `staff/${path}`, body);
  }

  /**
   * Changes something, and shows the result.
   * @template {keyof StaffCalls} Path
   * @param {Path} path @param {StaffCalls[Path]["request"]} body
   */
  async post(path, body) {
    const reply = await this.ask(path, body);
    await this.showChange();
    return reply;
  }

  /**
   * Sends a form of the desk. It has no time limit, because the last one waits for replays.
   * @param {string} lab @param {string[][]} fields @returns {Promise<StaffCalls["desk"]["reply"]>}
   */
  async submitAtDesk(lab, fields) {
    const body = JSON.stringify({ lab, fields });
    return read(await request(this.#token, "staff/desk", { method: "POST", body, signal: null }));
  }

  async showChange() {
    this.changes++;
    await this.refresh().catch(() => {});
  }

  /** Withdraws the cookie that opens the exams. No later request may set it again. */
  leave() {
    const token = this.#token;
    this.#token = "";
    return post(token, "staff/leave", {});
  }

  async refresh() {
    const number = ++this.#lastRequest;
    const wall = await read(await this.get(this.chosenLab ? `wall?lab=${encodeURIComponent(this.chosenLab)}` : "wall"));
    if (number !== this.#lastRequest) return;
    this.wall = wall;
    this.#repliedAtMs = performance.now();
    this.notify();
  }

  notify() {
    for (const apply of this.followers) apply();
  }

  switchNames() {
    this.hidesNames = !this.hidesNames;
    store(NAMES_KEY, this.hidesNames ? "" : null);
    this.notify();
  }

  /** @param {{ name: string, id: string }} student */
  nameOf({ name, id }) {
    return this.hidesNames ? t("A student") : name || id;
  }

  /** @param {WallStudent} student */
  isDone({ work }) {
    const count = this.lab?.tasks.length ?? 0;
    return (
      work !== null &&
      (work.done.length >= count || (!this.lab?.exam && work.points >= (this.lab?.pointsMax || Infinity)))
    );
  }

  /** Whether the student works in this lab without progress. An exam reports no progress. @param {WallStudent} student */
  isStuck(student) {
    const isHere = isPresent(student) && (student.openLab ?? this.wall.lab) === this.wall.lab;
    const seconds = student.work?.secondsSinceProgress ?? 0;
    return isHere && !this.lab?.exam && !this.isDone(student) && seconds >= 60 * STUCK_MINUTES;
  }

  /** Creates the button for a student, which `wall.js` handles. @param {WallStudent} student */
  chip(student) {
    const { key, work, secondsWithHand } = student;
    const [hasHand, isStuck, isDone] = [secondsWithHand !== null, this.isStuck(student), this.isDone(student)];
    const state = hasHand ? "hand" : isStuck ? "stuck" : isDone ? "done" : isPresent(student) ? "working" : "away";
    const details = [
      this.nameOf(student),
      MARKS[state],
      localized(work?.check),
      this.canOpenCopy(student) && t("Open a copy of the cluster"),
    ];
    const title = details.filter(Boolean).join("\n");
    const attributes = {
      type: "button",
      class: `wall-student ${state}`,
      title,
      "aria-label": title,
      "data-key": key,
      "data-student": key,
    };
    return element(
      "button",
      attributes,
      markOf(state),
      this.hidesNames ? "" : element("span", {}, this.nameOf(student)),
    );
  }

  /** An assistant opens no exam. @param {WallStudent} student */
  canOpenCopy({ work }) {
    return work !== null && (this.isInstructor || !this.lab?.exam);
  }

  /** Opens a copy of a student's cluster in another tab. @param {string} key */
  async openCopy(key, lab = this.wall.lab) {
    // A browser allows a new tab only right after the click.
    const tab = open("about:blank");
    try {
      const journal = await (await this.get(`work/${encodeURIComponent(key)}/${lab}`)).text();
      const page = await findPage(lab);
      if (this.hidesNames) page.searchParams.set("anonymous", "");
      const link = await copyLink(page, journal);
      if (!tab) throw new Error(t("Allow this page to open new tabs."));
      tab.opener = null;
      tab.location.replace(link);
    } catch (error) {
      tab?.close();
      showFailure(error);
    }
  }
}

/** @param {WallStudent} student */
export const isPresent = ({ secondsSinceSeen }) => secondsSinceSeen !== null && secondsSinceSeen < AWAY_SECONDS;

export const MARKS = {
  hand: t("Raised hand"),
  stuck: t("No progress for {minutes} minutes", { minutes: STUCK_MINUTES }),
  working: t("Working"),
  done: t("Finished"),
  away: t("Not connected"),
};

/** Colour alone must not tell the states apart. @param {string} state */
export const markOf = (state) =>
  state === "hand" ? icon("hand") : state === "done" ? icon("check") : state === "stuck" ? element("b", {}, "!") : "";

export const byName = new Intl.Collator(language, { numeric: true }).compare;

/** Returns the address of a lab's page, which for an exam is in a book of its own. @param {string} lab */
async function findPage(lab) {
  const own = linkToLab(lab)?.getAttribute("href");
  if (own) return new URL(own, location.href);
  const book = new DOMParser().parseFromString(await (await fetch(examBook(lab))).text(), "text/html");
  const href = linkToLab(lab, book)?.getAttribute("href");
  if (!href) throw new Error(t("Cannot load {url}", { url: examBook(lab) }));
  return new URL(href, examBook(lab));
}
