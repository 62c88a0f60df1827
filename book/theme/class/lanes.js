// The middle of the wall: one row for each task, with the students who are at it.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { prose } from "../lab/controls.js";
import { redraw } from "./parts.js";
import { byName, isPresent } from "./staff.js";

/** @import { Staff } from "./staff.js" */

/** The sizes of a student, in rem, from the best to the last resort. Without names, a student is a square. */
const SIZES = { named: [1.9, 1.6, 1.35, 1.15, 1, 0.85], unnamed: [2.4, 2, 1.6, 1.3, 1.1, 0.9, 0.7, 0.55] };

export class Lanes {
  element = element("ol", { class: "wall-lanes", "aria-label": t("Students by tasks") });
  #staff;
  #fitted = "";

  /** @param {Staff} staff */
  constructor(staff) {
    this.#staff = staff;
    new ResizeObserver(() => this.#fit()).observe(this.element);
    document.fonts.ready.then(() => this.#fit());
  }

  draw() {
    const staff = this.#staff;
    const tasks = staff.lab?.tasks ?? [];
    const titles = [t("Not started"), ...tasks.map(({ id, title }) => localized(title) || id), t("Finished")];
    // Without names, the place in the alphabet must not give a student away.
    const students = staff.wall.students.toSorted((one, other) =>
      staff.hidesNames ? this.#rank(one) - this.#rank(other) : byName(one.name, other.name),
    );
    const byLane = titles.map(() => /** @type {HTMLElement[]} */ ([]));
    for (const student of students) {
      const lane = staff.isDone(student) ? tasks.length + 1 : (student.work?.task ?? -1) + 1;
      byLane[lane].push(staff.chip(student));
    }
    const lanes = titles.map((title, index) => {
      const isTask = index > 0 && index <= tasks.length;
      const count = byLane[index].length;
      const heading = element(
        "h2",
        {},
        isTask ? element("small", {}, t("Task {place}", { place: index })) : "",
        element("span", {}, ...prose(title)),
      );
      const attributes = { class: count > 0 ? "" : "empty", style: `--share: ${count / (students.length || 1)}` };
      return element(
        "li",
        attributes,
        element("strong", {}, `${count}`),
        heading,
        element("div", {}, ...byLane[index]),
      );
    });
    redraw(this.element, ...lanes);
    const shape = `${staff.hidesNames} ${staff.wall.lab} ${byLane.map(({ length }) => length)}`;
    if (shape !== this.#fitted) this.#fit();
    this.#fitted = shape;
  }

  /** @param {import("./protocol").WallStudent} student */
  #rank(student) {
    if (student.secondsWithHand !== null) return 0;
    return this.#staff.isStuck(student) ? 1 : isPresent(student) ? 2 : 3;
  }

  /** Chooses the largest size at which the whole class is visible. Names that nobody could read are left out. */
  #fit() {
    const { style, classList } = this.element;
    for (const [kind, sizes] of Object.entries(SIZES).slice(this.#staff.hidesNames ? 1 : 0)) {
      classList.toggle("unnamed", kind === "unnamed");
      for (const size of sizes) {
        style.setProperty("--student", `${size}rem`);
        if (this.element.scrollHeight <= this.element.clientHeight) return;
      }
    }
  }
}
