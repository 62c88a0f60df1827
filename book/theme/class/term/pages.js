// The tabs of the wall, and the page that is open. A page is loaded again after each change and each run of the grader.

import { t } from "../../book/messages.js";
import { element, inSession } from "../../book/page.js";
import { messageOf } from "../../lab/controls.js";
import { redraw } from "../parts.js";
import { answersPage } from "./answers.js";
import { changesPage } from "./changes.js";
import { deadlinesPage } from "./deadlines.js";
import { findingsPage } from "./findings.js";
import { gradesPage } from "./grades.js";
import { peoplePage } from "./people.js";
import { reviewsPage } from "./reviews.js";

/** @import { Staff } from "../staff.js" */

/** @typedef {{ element: HTMLElement, load: () => Promise<void> }} Page */

/**
 * @typedef {object} Tab
 * @property {string} title
 * @property {(staff: Staff) => Page} [create] The room has none.
 * @property {"toReview" | "toMark"} [count]
 * @property {boolean} [isForAll] Whether assistants have it.
 * @property {boolean} [canHideNames] Whether the page also works with the names hidden.
 */

/** @type {Record<string, Tab>} */
const TABS = {
  room: { title: t("Room"), isForAll: true },
  grades: { title: t("Grades"), create: gradesPage },
  findings: { title: t("Findings"), create: findingsPage, canHideNames: true },
  reviews: { title: t("To review"), create: reviewsPage, count: "toReview" },
  answers: { title: t("Answers"), create: answersPage, count: "toMark", isForAll: true, canHideNames: true },
  deadlines: { title: t("Deadlines"), create: deadlinesPage },
  people: { title: t("Students"), create: peoplePage },
  changes: { title: t("Changes"), create: changesPage },
};

const TAB_KEY = "labkit-wall-tab";

export class Pages {
  tabs = element("nav", { class: "wall-tabs", "aria-label": t("Pages of the wall") });
  element = element("section", { class: "wall-page" });
  #staff;
  #chosen = inSession((storage) => storage.getItem(TAB_KEY)) ?? "room";
  /** A page keeps what was typed into it while another one is open. @type {Map<string, Page>} */
  #pages = new Map();
  #loadedFor = "";

  /** @param {Staff} staff */
  constructor(staff) {
    this.#staff = staff;
  }

  get #name() {
    const tab = TABS[this.#chosen];
    return tab && (tab.isForAll || this.#staff.isInstructor) ? this.#chosen : "room";
  }

  get isRoom() {
    return this.#name === "room";
  }

  get title() {
    return TABS[this.#name].title;
  }

  draw() {
    const staff = this.#staff;
    const allowed = Object.entries(TABS).filter(([, tab]) => tab.isForAll || staff.isInstructor);
    redraw(this.tabs, ...allowed.map(([name, tab]) => this.#button(name, tab)));
    const state = [this.#name, staff.wall.grading.revision, staff.changes, staff.hidesNames].join();
    if (state === this.#loadedFor) return;
    this.#loadedFor = state;
    this.#show(this.#name).catch((error) => {
      this.#loadedFor = "";
      this.element.replaceChildren(element("p", { class: "notice failed" }, messageOf(error)));
    });
  }

  /** @param {string} name @param {Tab} tab */
  #button(name, { title, count }) {
    const attributes = { type: "button", "data-key": name, ...(name === this.#name && { "aria-current": "page" }) };
    const number = count ? this.#staff.wall.grading[count] : 0;
    const made = element(
      "button",
      attributes,
      title,
      number > 0 ? element("span", { class: "badge warning" }, `${number}`) : "",
    );
    made.addEventListener("click", () => {
      this.#chosen = name;
      inSession((storage) => storage.setItem(TAB_KEY, name));
      this.#staff.notify();
    });
    return made;
  }

  /** @param {string} name */
  async #show(name) {
    const { create, canHideNames } = TABS[name];
    if (!create) return this.element.replaceChildren();
    if (this.#staff.hidesNames && !canHideNames) {
      return this.element.replaceChildren(element("p", { class: "wall-calm" }, t("Show the names to see this page.")));
    }
    const page = this.#pages.get(name) ?? create(this.#staff);
    this.#pages.set(name, page);
    if (this.element.firstChild !== page.element) this.element.replaceChildren(page.element);
    await page.load();
  }
}
