// One pane of the workbench: a bar with tabs, and the content of the selected one. Arrow keys select a tab, Enter moves to
// its content, and Delete closes it.

import { element } from "../book/page.js";
import { icon } from "./controls.js";

/**
 * The content of a tab.
 * @typedef {object} Pane
 * @property {string} title
 * @property {import("./controls.js").Icon} icon
 * @property {HTMLElement} element
 * @property {() => void} [focus]
 * @property {(isVisible: boolean) => void} [setVisible]
 * @property {() => void} [close] Only tabs that the reader can close have this.
 */

let lastId = 0;

/** @param {Pane} pane */
export function createTab(pane) {
  const id = `lab-pane-${++lastId}`;
  const attributes = { type: "button", role: "tab", id: `${id}-tab`, "aria-controls": id };
  const tab = element("button", attributes, icon(pane.icon), element("span", { class: "name" }, pane.title));
  if (pane.close) {
    // A tab must not contain a button, so the cross is only for pointers.
    const cross = tab.appendChild(element("span", { class: "cross" }, icon("close")));
    cross.addEventListener("click", (event) => {
      event.stopPropagation();
      pane.close?.();
    });
    tab.setAttribute("aria-keyshortcuts", "Delete");
  }
  Object.assign(pane.element, { id, hidden: true, role: "tabpanel" });
  pane.element.setAttribute("aria-labelledby", tab.id);
  return tab;
}

export class Tabs {
  #list = element("div", { class: "lab-tabs", role: "tablist" });
  bar = element("div", { class: "lab-bar" }, this.#list);
  content = element("div", { class: "lab-panes" });
  element = element("div", { class: "lab-group" }, this.bar, this.content);
  /** The tab of each pane, the most recently selected one last. @type {Map<Pane, HTMLElement>} */
  tabs = new Map();
  /** @type {Pane | undefined} */
  current;
  #onSelect;

  /** @param {() => void} onSelect */
  constructor(onSelect) {
    this.#onSelect = onSelect;
  }

  /** Adds a tab, and selects it if it is the only one. Tabs that can be closed come first. @param {Pane} pane @param {HTMLElement} tab */
  add(pane, tab) {
    tab.onclick = () => this.select(pane);
    tab.onkeydown = (event) => this.#press(event, pane);
    this.#list.insertBefore(tab, pane.close ? this.#list.querySelector("[role=tab]:not([aria-keyshortcuts])") : null);
    this.content.append(pane.element);
    this.tabs = new Map([[pane, tab], ...this.tabs]);
    this.select(this.current ?? pane, false);
  }

  /** @param {Pane} pane */
  select(pane, movesFocus = true) {
    const selected = this.tabs.get(pane);
    if (!selected) return;
    this.tabs.delete(pane);
    this.tabs.set(pane, selected);
    this.current = pane;
    for (const [other, tab] of this.tabs) {
      const isVisible = other === pane;
      tab.tabIndex = isVisible ? 0 : -1;
      tab.setAttribute("aria-selected", String(isVisible));
      if (other.element.hidden !== isVisible) continue;
      other.element.hidden = !isVisible;
      other.setVisible?.(isVisible);
    }
    this.#onSelect();
    this.#list.scrollLeft = selected.offsetLeft - (this.#list.clientWidth - selected.offsetWidth) / 2;
    if (movesFocus) pane.focus?.();
  }

  /** Removes a tab, and returns to the one that was selected before it. @param {Pane} pane */
  remove(pane) {
    this.tabs.get(pane)?.remove();
    this.tabs.delete(pane);
    pane.element.remove();
    this.current = [...this.tabs.keys()].at(-1);
    if (this.current) this.select(this.current, false);
  }

  /** @param {KeyboardEvent} event @param {Pane} pane */
  #press(event, pane) {
    const tabs = [...this.#list.children];
    const index = tabs.indexOf(/** @type {Element} */ (event.currentTarget));
    const wanted = { ArrowLeft: index - 1, ArrowRight: (index + 1) % tabs.length, Home: 0, End: -1 }[event.key];
    if (event.key === "Delete") pane.close?.();
    for (const [other, tab] of [...this.tabs]) {
      if (wanted === undefined || tab !== tabs.at(wanted)) continue;
      event.preventDefault();
      this.select(other, false);
      tab.focus();
    }
  }
}
