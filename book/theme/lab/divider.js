// A handle on the left or the top edge of an element, which sets the element's share of its surroundings. It follows a
// pointer and the arrow keys. A double click or Enter restores the default.

import { element } from "../book/page.js";
import { prefer, preference } from "./preferences.js";

/**
 * @typedef {object} Share
 * @property {import("./preferences.js").Preference} name
 * @property {"left" | "top"} edge
 * @property {[min: number, initial: number, max: number]} percent
 */

const STEP_PERCENT = 2;

export class Divider {
  element = element("div", { class: "lab-separator", role: "separator", tabindex: "0" });
  /** @type {Share} */
  #share = { name: "width", edge: "left", percent: [0, 0, 0] };
  #percent = 0;

  /** @param {string} label @param {() => DOMRect} surroundings */
  constructor(label, surroundings) {
    const handle = this.element;
    handle.setAttribute("aria-label", label);
    handle.addEventListener("keydown", (event) => this.#press(event));
    handle.addEventListener("dblclick", () => prefer(this.#share.name, null));
    handle.addEventListener("pointerdown", (event) => {
      event.preventDefault();
      handle.setPointerCapture(event.pointerId);
    });
    handle.addEventListener("pointermove", ({ pointerId, clientX, clientY }) => {
      if (!handle.hasPointerCapture(pointerId)) return;
      const { right, bottom, width, height } = surroundings();
      this.#choose(100 * (this.#share.edge === "left" ? (right - clientX) / width : (bottom - clientY) / height));
    });
  }

  /** Sets which share the divider controls, and returns it in percent. @param {Share} share */
  control(share) {
    const [min, initial, max] = share.percent;
    this.#share = share;
    this.#percent = Math.min(Math.max(Number(preference(share.name)) || initial, min), max);
    const orientation = share.edge === "left" ? "vertical" : "horizontal";
    const states = { orientation, valuemin: min, valuemax: max, valuenow: Math.round(this.#percent) };
    for (const [name, value] of Object.entries(states)) this.element.setAttribute(`aria-${name}`, String(value));
    return this.#percent;
  }

  /** @param {number} percent */
  #choose(percent) {
    prefer(this.#share.name, Math.max(percent, this.#share.percent[0]).toFixed(1));
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    const [grow, shrink] = this.#share.edge === "left" ? ["ArrowLeft", "ArrowRight"] : ["ArrowUp", "ArrowDown"];
    const [min, , max] = this.#share.percent;
    const steps = { [grow]: this.#percent + STEP_PERCENT, [shrink]: this.#percent - STEP_PERCENT };
    const wanted = { Home: min, End: max, ...steps }[event.key];
    if (event.key === "Enter") prefer(this.#share.name, null);
    if (wanted === undefined) return;
    event.preventDefault();
    this.#choose(wanted);
  }
}
