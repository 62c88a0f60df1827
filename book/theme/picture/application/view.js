// The view of a running lab's application. It draws only when the graph, the selection or its own size has changed.

import { plural, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { shape } from "../shapes.js";
import { updateAttributes, updateChildren } from "../stage.js";
import { arrowsOf } from "./arrows.js";
import { drawArrow, drawBand, drawFace, drawLegend } from "./drawing.js";
import { describeCard } from "./inspector.js";
import { layOut } from "./layout.js";
import { descriptionOf } from "./words.js";

/** @import { ApplicationGraph } from "../../lab/protocol" */
/** @import { Layout, Place } from "./layout.js" */

/** @type {ApplicationGraph} */
const EMPTY = { cards: [], relations: [], omitted: 0 };

/** The legend appears only if the centered graph leaves room for it. */
const LEGEND_HEIGHT = 18;

/** Always left free, so that nothing moves when the scroll bar appears. */
const SCROLL_BAR_WIDTH = 10;

export class ApplicationView {
  #bands = element("div", { "aria-hidden": "true" });
  #arrows = shape("svg", { "aria-hidden": "true" });
  #cards = element("div");
  #sheet = element("div", { class: "sheet" }, this.#bands, this.#arrows, this.#cards);
  #message = element("p", { class: "message", role: "status" });
  #board = element("div", { class: "board", role: "group" }, this.#sheet, this.#message);
  #inspector = element("section", { class: "details", tabindex: "-1", "aria-label": t("Selected object"), hidden: "" });
  #legend = element("div", { class: "legend", "aria-hidden": "true" });
  #broken = element("button", { type: "button", class: "broken-links", hidden: "" });
  root = element("div", { class: "application" }, this.#board, this.#legend, this.#inspector);
  /** The part of the view that belongs in the bar. */
  tools = element("span", { class: "filters", "aria-live": "polite" }, this.#broken);
  /** @type {Map<string, HTMLButtonElement>} */
  #buttons = new Map();
  #graph = EMPTY;
  /** @type {number | null} */
  #version = null;
  /** @type {Layout | undefined} */
  #layout;
  #height = 0;
  #selected = "";
  /** The card that the Tab key reaches. */
  #current = "";
  #request;
  #open;

  /**
   * @param {import("../../lab/connection").Ask} request
   * @param {import("./inspector.js").Actions["open"]} open
   */
  constructor(request, open) {
    this.#request = request;
    this.#open = open;
    this.#board.ariaLabel = t("The application. The arrow keys move between its objects, and Enter shows the details.");
    this.#board.addEventListener("click", ({ target }) => {
      const id = /** @type {Element} */ (target).closest("button")?.value ?? "";
      this.#select(id === this.#selected ? "" : id);
    });
    this.root.addEventListener("keydown", (event) => this.#pressKey(event));
    this.#broken.addEventListener("click", () => this.#selectNextBroken());
    new ResizeObserver(() => this.#arrange()).observe(this.root);
  }

  /** A restarted lab counts its versions from zero. The drawing stays, so that only the differences are drawn. */
  reset() {
    this.#version = null;
  }

  /** @param {() => boolean} isWanted Whether the reply still matters when it arrives. */
  async refresh(isWanted) {
    const update = await this.#request({ verb: "application", version: this.#version });
    if (!isWanted() || update.state === "unchanged") return;
    const isAvailable = update.state === "changed";
    const graph = isAvailable ? update.graph : EMPTY;
    const message = isAvailable ? remarkOn(graph) : t("The API server does not answer, so no objects can be shown.");
    this.#version = isAvailable ? update.version : null;
    if (this.#message.textContent !== message) this.#message.textContent = message;
    if (graph === this.#graph) return;
    this.#graph = graph;
    this.#arrange();
  }

  #arrange() {
    if (this.root.clientWidth === 0) return;
    // The browser rounds these sizes, and half a pixel too much would show scroll bars.
    const room = { width: this.root.clientWidth - SCROLL_BAR_WIDTH, height: this.root.clientHeight - 1 };
    this.#height = room.height;
    this.#layout = layOut(this.#graph, room, this.#layout);
    this.#draw();
  }

  #draw() {
    if (!this.#layout) return;
    const { places, bands, width, height } = this.#layout;
    const { relations } = this.#graph;
    const hadFocus = this.root.contains(document.activeElement);
    if (!places.has(this.#selected)) this.#selected = "";
    if (!places.has(this.#current)) this.#current = [...places.keys()][0] ?? "";
    const near = relations.filter(({ from, to }) => from === this.#selected || to === this.#selected);

    this.#sheet.hidden = places.size === 0;
    Object.assign(this.#sheet.style, { width: `${width}px`, height: `${height}px` });
    updateChildren(this.#bands, bands.map(drawBand));
    const arrows = arrowsOf(relations, this.#layout);
    updateChildren(
      this.#arrows,
      arrows.map((arrow) => drawArrow(arrow, this.#selected !== "" && !near.includes(arrow.relation))),
    );
    this.#legend.hidden = this.#selected !== "" || height + 2 * LEGEND_HEIGHT > this.#height;
    updateChildren(this.#legend, drawLegend(relations));
    this.#drawCards([...places.values()]);
    this.#inspect(places.get(this.#selected), near);

    const count = arrows.filter(({ relation }) => relation.problem).length;
    this.#broken.hidden = count === 0;
    updateChildren(this.#broken, [element("span", {}, plural("{count} broken link", "{count} broken links", count))]);
    if (hadFocus && !this.root.contains(document.activeElement))
      this.#buttons.get(this.#current)?.focus({ preventScroll: true });
  }

  /** A card keeps its element, so that a change interrupts neither a click nor a screen reader. @param {Place[]} places */
  #drawCards(places) {
    for (const [id, button] of this.#buttons) {
      if (this.#layout?.places.has(id)) continue;
      button.remove();
      this.#buttons.delete(id);
    }
    for (const [index, place] of places.entries()) {
      const { card, x, y, width, height } = place;
      const button = this.#buttons.get(card.id) ?? element("button", { type: "button", value: card.id });
      const description = descriptionOf(card, this.#graph.relations);
      this.#buttons.set(card.id, button);
      updateAttributes(button, {
        class: card.isMissing ? "object is-missing" : "object",
        "data-kind": card.kind,
        title: description,
        tabindex: card.id === this.#current ? 0 : -1,
        "aria-expanded": `${card.id === this.#selected}`,
      });
      Object.assign(button.style, { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` });
      updateChildren(button, drawFace(place));
      const present = this.#cards.children.item(index);
      if (present !== button) this.#cards.insertBefore(button, present);
    }
  }

  /** @type {(place: Place | undefined, relations: ApplicationGraph["relations"]) => void} */
  #inspect(place, relations) {
    this.#inspector.hidden = !place;
    // The buttons of two cards can look the same.
    if (this.#inspector.dataset.card !== this.#selected) this.#inspector.replaceChildren();
    this.#inspector.dataset.card = this.#selected;
    if (!place) return;
    this.#inspector.dataset.side = 2 * place.x + place.width > (this.#layout?.width ?? 0) ? "left" : "right";
    updateChildren(
      this.#inspector,
      describeCard(place.card, relations, { open: this.#open, close: () => this.#select("") }),
    );
  }

  /** @param {string} id Empty for none. */
  #select(id) {
    this.#selected = id;
    if (id) this.#current = id;
    this.#draw();
    this.#buttons.get(id)?.scrollIntoView({ block: "nearest" });
  }

  #selectNextBroken() {
    const sources = [...new Set(this.#graph.relations.filter(({ problem }) => problem).map(({ from }) => from))];
    this.#select(sources[(sources.indexOf(this.#selected) + 1) % sources.length]);
    this.#buttons.get(this.#selected)?.focus();
  }

  /** @param {KeyboardEvent} event */
  #pressKey(event) {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const isOnCard = this.#cards.contains(/** @type {Node} */ (event.target));
    const next = isOnCard && neighborOf([...(this.#layout?.places.values() ?? [])], this.#current, event.key);
    if (next) {
      this.#current = next.card.id;
      this.#select(this.#selected ? next.card.id : "");
      this.#buttons.get(next.card.id)?.focus();
    } else if (event.key === "Escape" && this.#selected) this.#select("");
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
}

/**
 * Returns the card that a key moves to. Left and right follow the reading order; up and down stay in the column.
 * @type {(places: Place[], id: string, key: string) => Place | undefined}
 */
function neighborOf(places, id, key) {
  const current = places.find(({ card }) => card.id === id);
  if (!current) return undefined;
  const column = places.filter(({ column }) => column === current.column);
  /** @type {(list: Place[], by: number) => Place} */
  const step = (list, by) => list[list.indexOf(current) + by] ?? current;
  return {
    ArrowLeft: step(places, -1),
    ArrowRight: step(places, 1),
    ArrowUp: step(column, -1),
    ArrowDown: step(column, 1),
    Home: places[0],
    End: places.at(-1),
  }[key];
}

/** @param {ApplicationGraph} graph */
function remarkOn({ cards, omitted }) {
  if (cards.length === 0)
    return t("There is no application yet. Pods, Deployments and Services appear here when you create them.");
  return omitted > 0 ? t("Only the first {count} objects are shown.", { count: cards.length }) : "";
}
