// A table with a search field. It shows a limited number of rows at once, so that a large class stays quick.

import { t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button } from "../../lab/controls.js";
import { formatTime, redraw } from "../parts.js";

const ROWS_STEP = 100;

/**
 * @typedef {object} Row
 * @property {string} text What the search looks at.
 * @property {() => (Node | string)[]} cells
 * @property {string} [classes]
 */

export class Table {
  search = element("input", { type: "search", placeholder: t("Search"), "aria-label": t("Search") });
  element = element("div", { class: "term-table", tabindex: "0" });
  /** @type {() => (Node | string)[]} */
  #heads = () => [];
  /** @type {Row[]} */
  #rows = [];
  #shown = ROWS_STEP;
  #emptyText;

  /** @param {string} emptyText */
  constructor(emptyText) {
    this.#emptyText = emptyText;
    this.search.addEventListener("input", () => this.#draw());
  }

  /** @param {() => (Node | string)[]} heads @param {Row[]} rows */
  show(heads, rows) {
    this.#heads = heads;
    this.#rows = rows;
    // The buttons of an equal row may act on newer data.
    for (const row of this.element.querySelectorAll("table")) row.dataset.stale = "";
    this.#draw();
  }

  #draw() {
    const words = this.search.value.toLowerCase().split(/\s+/);
    const found = this.#rows.filter(({ text }) => words.every((word) => text.toLowerCase().includes(word)));
    if (found.length === 0) {
      const text = this.#rows.length === 0 ? this.#emptyText : t("Nothing matches the search.");
      return redraw(this.element, element("p", { class: "wall-calm" }, text));
    }
    const head = element("tr", {}, ...this.#heads().map((content) => element("th", { scope: "col" }, content)));
    const rows = found
      .slice(0, this.#shown)
      .map(({ cells, classes = "" }) =>
        element("tr", { class: classes }, ...cells().map((cell) => element("td", {}, cell))),
      );
    const more = () => {
      this.#shown += ROWS_STEP;
      this.#draw();
    };
    const rest = found.length - rows.length;
    redraw(
      this.element,
      element("table", {}, element("thead", {}, head), element("tbody", {}, ...rows)),
      rest > 0 ? button(t("Show more ({count})", { count: rest }), more, "quiet") : "",
    );
  }
}

/** Creates a button that keeps the focus when its table is drawn again. @param {string} key @param {string} label @param {() => unknown} onClick */
export function rowButton(key, label, onClick, classes = "small") {
  const made = button(label, onClick, classes);
  made.dataset.key = key;
  return made;
}

/** @param {(Node | string)[]} controls */
export const toolbar = (...controls) => element("div", { class: "term-toolbar" }, ...controls);

/** @param {string} time */
export const timeCell = (time) => element("time", { datetime: time }, formatTime(time));

/** Creates a name with a line of details below it. @param {Node | string} name @param {string} details */
export const twoLines = (name, details) => element("div", {}, name, element("small", {}, details));
