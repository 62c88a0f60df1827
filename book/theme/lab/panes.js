// Arranges the tabs of the workbench in up to three panes. A pane without tabs is closed.
//
//   a wide workbench       a tall one
//   main    | side         main | second
//   second  |              side
//
// A lab with a program has the editor in the main pane, and the terminals and the log in the second one.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button } from "./controls.js";
import { Divider } from "./divider.js";
import { followPreferences, prefer, preference } from "./preferences.js";
import { createTab, Tabs } from "./tabs.js";

/** @import { Pane } from "./tabs.js" */
/** @typedef {"files-pane" | "picture-pane"} Remembered */

/** A terminal and the picture fit side by side. */
const WIDE_PX = 850;
/** Two terminals of 70 columns fit side by side. */
const TWO_COLUMNS_PX = 1100;
/** Three panes fit above each other. */
const THREE_ROWS_PX = 800;
/** A narrower workbench starts with one pane, and has all panes above each other. */
export const NARROW_PX = 600;
/** A lower window, such as that of a phone that is turned sideways, starts with one pane. */
const LOW_PX = 560;

export class Panes {
  #groups = {
    main: new Tabs(() => this.#arrange()),
    second: new Tabs(() => this.#arrange()),
    side: new Tabs(() => this.#arrange()),
  };
  #all = Object.values(this.#groups);
  #work = element("div", { class: "lab-work" }, this.#groups.main.element, this.#groups.second.element);
  element = element("div", { class: "lab-groups" }, this.#work, this.#groups.side.element);
  #secondDivider = new Divider(t("Size of the second pane"), () => this.#work.getBoundingClientRect());
  #sideDivider = new Divider(t("Size of the side pane"), () => this.element.getBoundingClientRect());
  #splitButtons = new Map(this.#all.map((group) => [group, this.#splitButton(group)]));
  #turnButton = button(t("Turn the layout"), () => this.#turn(), "small quiet icon", "turn");
  /** @type {Map<Pane, Remembered>} */
  #remembered = new Map();
  /** The editor or terminal that had the focus last. @type {Pane | undefined} */
  #active;
  /** @type {Pane | undefined} */
  #dragged;
  #bench;
  #isEmbedded;
  #startsWithOne = innerHeight < LOW_PX || innerWidth < NARROW_PX;
  #hasProgram = false;
  #size = { width: 0, height: 0 };

  /**
   * @param {HTMLElement} bench
   * @param {boolean} isEmbedded A workbench inside the text is small, so it starts with one pane and remembers none.
   */
  constructor(bench, isEmbedded) {
    this.#bench = bench;
    this.#isEmbedded = isEmbedded;
    const { second, side } = this.#groups;
    for (const [group, split] of this.#splitButtons) {
      group.bar.append(element("span", { class: "lab-gap" }), split);
      this.#acceptTabs(group);
    }
    second.bar.append(this.#joinButton(second));
    second.element.prepend(this.#secondDivider.element);
    side.bar.append(this.#turnButton, this.#joinButton(side));
    side.element.prepend(this.#sideDivider.element);
    followPreferences(() => this.#restore());
    new ResizeObserver(() => this.#arrange()).observe(bench);
  }

  /** Gives the editor the main pane. The places that the reader has chosen are for other labs. @param {Pane} editor */
  arrangeForProgram(editor) {
    if (this.#hasProgram) return;
    this.#hasProgram = true;
    for (const pane of [editor, ...this.#remembered.keys()]) this.#transfer(pane, this.#groups.main);
    this.#remembered.clear();
    this.#groups.main.select(editor, false);
  }

  /** Adds controls to the bar of the main pane. @param {HTMLElement | ""} afterTabs @param {HTMLElement[]} atEnd */
  addControls(afterTabs, ...atEnd) {
    const { bar } = this.#groups.main;
    bar.firstElementChild?.after(afterTabs);
    bar.append(...atEnd);
  }

  /**
   * Adds a tab, and returns it.
   * @param {Pane} pane
   * @param {Remembered | "console" | "second" | "side" | "active" | "apart"} place `console` is that of the first
   *   terminal. `apart` leaves the main pane visible.
   */
  add(pane, place) {
    const tab = createTab(pane);
    tab.draggable = true;
    tab.addEventListener("dragstart", ({ dataTransfer }) => {
      // Safari does not drag an element without data.
      dataTransfer?.setData("application/x-labkit-tab", tab.id);
      this.#dragged = pane;
    });
    tab.addEventListener("dragend", () => {
      this.#dragged = undefined;
    });
    pane.element.addEventListener("focusin", () => {
      if (pane.focus) this.#active = pane;
    });
    if (place === "files-pane" || place === "picture-pane") {
      if (!this.#isEmbedded) this.#remembered.set(pane, place);
      this.#placeOf(place).add(pane, tab);
    } else {
      const { main, second, side } = this.#groups;
      const groups = {
        console: this.#hasProgram ? second : main,
        second,
        // A phone has no room for another pane.
        side: this.#size.width < NARROW_PX ? main : side,
        active: this.#groupOf(this.#active) ?? main,
        apart: this.#apart(pane),
      };
      groups[place].add(pane, tab);
    }
    return tab;
  }

  /** @param {Pane} pane */
  select(pane) {
    // An inert pane cannot take the focus yet.
    if (pane.focus) this.#active = pane;
    this.#groupOf(pane)?.select(pane);
  }

  /** Shows a tab, unless that would hide the one in which the reader types. @param {Pane} pane */
  reveal(pane) {
    const group = this.#groupOf(pane);
    if (!group?.content.contains(document.activeElement)) group?.select(pane, false);
  }

  /** @param {Pane} pane */
  remove(pane) {
    const group = this.#groupOf(pane);
    group?.remove(pane);
    this.#fillMain();
    if (this.#active === pane || !this.#bench.contains(document.activeElement)) this.focus(group?.current);
  }

  /** Moves the focus to a visible editor or terminal. @param {Pane | undefined} preferred */
  focus(preferred = this.#active) {
    const visible = this.#all.map(({ current }) => current).filter((pane) => pane?.focus);
    (visible.includes(preferred) ? preferred : visible[0])?.focus?.();
  }

  /** @param {boolean} isInert */
  setInert(isInert) {
    for (const group of this.#all) for (const part of group.element.children) part.toggleAttribute("inert", isInert);
  }

  /** @param {Pane | undefined} pane */
  #groupOf(pane) {
    return this.#all.find(({ tabs }) => pane && tabs.has(pane));
  }

  /** Returns the pane in which a tab is visible together with the main pane. @param {Pane} pane */
  #apart(pane) {
    const hasRoom = this.#isBeside() || this.#size.width >= TWO_COLUMNS_PX || this.#size.height >= THREE_ROWS_PX;
    return hasRoom && pane.icon !== "cluster" ? this.#groups.second : this.#groups.side;
  }

  /** @param {Remembered} name */
  #placeOf(name) {
    const { main, side } = this.#groups;
    if (this.#isEmbedded) return main;
    const chosen = Object.entries(this.#groups).find(([key]) => key === preference(name))?.[1];
    return chosen ?? (this.#startsWithOne ? main : side);
  }

  #restore() {
    for (const [pane, name] of this.#remembered) this.#transfer(pane, this.#placeOf(name));
    this.#fillMain();
  }

  /** @param {Pane} pane @param {Tabs} to */
  #transfer(pane, to) {
    const from = this.#groupOf(pane);
    const tab = from?.tabs.get(pane);
    if (!from || !tab || from === to) return;
    from.remove(pane);
    to.add(pane, tab);
  }

  /** Moves a tab, and remembers its place. @param {Pane} pane @param {Tabs} to */
  #move(pane, to) {
    this.#transfer(pane, to);
    const name = this.#remembered.get(pane);
    if (name) prefer(name, Object.keys(this.#groups)[this.#all.indexOf(to)]);
    this.#fillMain();
  }

  /** Moves a tab, and shows it. @param {Pane} pane @param {Tabs} to */
  #show(pane, to) {
    this.#move(pane, to);
    this.#groupOf(pane)?.tabs.get(pane)?.focus();
    this.select(pane);
  }

  /** The main pane has the menus, so it takes a terminal instead of closing. */
  #fillMain() {
    const terminal = this.#all.flatMap(({ tabs }) => [...tabs.keys()]).find(({ icon }) => icon === "terminal");
    if (terminal && !this.#groups.main.current) this.#transfer(terminal, this.#groups.main);
    this.#arrange();
  }

  /** @param {Tabs} group */
  #splitButton(group) {
    const split = () => group.current && this.#show(group.current, this.#apart(group.current));
    return button(t("Move this tab to another pane"), split, "small quiet icon lab-split", "split");
  }

  /** @param {Tabs} group */
  #joinButton(group) {
    const join = () => {
      for (const pane of [...group.tabs.keys()]) this.#move(pane, this.#groups.main);
      this.focus();
    };
    return button(t("Close this pane and keep its tabs"), join, "small quiet icon", "join");
  }

  /** @param {Tabs} group */
  #acceptTabs(group) {
    group.element.addEventListener("dragover", (event) => this.#dragged && event.preventDefault());
    group.element.addEventListener("drop", () => this.#dragged && this.#show(this.#dragged, group));
  }

  #turn() {
    prefer("side", this.#isBeside() ? "below" : "beside");
  }

  #isBeside() {
    const { width, height } = this.#size;
    if (width < NARROW_PX) return false;
    const chosen = !this.#isEmbedded && preference("side");
    // A very low workbench has no room for two rows, even if it is not wide.
    return chosen ? chosen === "beside" : width >= Math.min(Math.max(WIDE_PX, height), 1.6 * height);
  }

  #arrange() {
    const { main, second, side } = this.#groups;
    // On a phone, the text can take the place of the panes.
    if (this.element.clientHeight > 0) this.#size = this.#bench.getBoundingClientRect();
    const isBeside = this.#isBeside();
    const hasColumns = !isBeside && this.#size.width >= TWO_COLUMNS_PX;
    this.element.classList.toggle("side-by-side", isBeside);
    this.#work.classList.toggle("side-by-side", hasColumns);
    this.#turnButton.hidden = this.#size.width < NARROW_PX || this.#isEmbedded;
    for (const [group, split] of this.#splitButtons) {
      group.element.hidden = !group.current && group !== main;
      const target = group.current && this.#apart(group.current);
      split.hidden = group.tabs.size < 2 || target === group;
      split.classList.toggle("downwards", !(target === second ? hasColumns : isBeside));
    }
    const edge = hasColumns ? "left" : "top";
    const secondPercent = this.#secondDivider.control(
      this.#hasProgram
        ? { name: "console-size", edge, percent: [15, 33, 80] }
        : { name: "second-size", edge, percent: [20, 50, 80] },
    );
    second.element.style.flexBasis = `${secondPercent}%`;
    side.element.style.flexBasis = `${this.#sideDivider.control(sideShare(isBeside, side.current))}%`;
  }
}

/**
 * Lines of code need more width than the picture, so the side pane has a width for each.
 * @param {boolean} isBeside @param {Pane | undefined} pane
 * @returns {import("./divider.js").Share}
 */
function sideShare(isBeside, pane) {
  if (!isBeside) return { name: "side-height", edge: "top", percent: [20, 50, 80] };
  if (pane?.icon === "cluster")
    return { name: "picture-width", edge: "left", percent: [20, innerWidth < 1600 ? 42 : 50, 70] };
  if (pane?.icon === "trial") return { name: "trial-width", edge: "left", percent: [20, 42, 70] };
  return { name: "editor-width", edge: "left", percent: [20, 52, 70] };
}
