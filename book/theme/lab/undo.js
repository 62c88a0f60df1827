// The buttons Undo, Redo and History. Counterparts: `labkit undo`, `labkit redo` and `labkit history`.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button } from "./controls.js";
import { showHistory } from "./history.js";

/** @import { HistoryView } from "./protocol" */

export class UndoControls {
  #undo = button(t("Undo"), () => this.undo(), "small quiet lab-undo", "undo");
  #redo = button(t("Redo"), () => this.#move({ verb: "redo" }), "small quiet icon lab-redo", "redo");
  buttons = [this.#undo, this.#redo];
  historyButton = button(t("History"), () => this.#showHistory(), "small quiet icon", "history");
  /** Tells a screen reader what a move has done. The terminals show the same. */
  status = element("p", { class: "visually-hidden lab-moved", role: "status" });
  #session;
  #notices;
  #isRefreshing = false;
  #isStale = false;
  /** A second click must not reach the lab before it has restarted. */
  #isMoving = false;

  /** @param {import("./session.js").Session} session @param {import("./notices.js").Notices} notices */
  constructor(session, notices) {
    this.#session = session;
    this.#notices = notices;
    this.#undo.hidden = this.#redo.hidden = true;
    session.on("saved", () => this.refresh());
    session.on("restarting", () => this.status.replaceChildren());
    session.on("started", ({ moved }) => {
      this.#isMoving = false;
      this.status.textContent = moved ?? "";
      this.refresh();
    });
    // Under `labkit book serve`, the reader also works in terminals outside the page.
    addEventListener("focus", () => this.refresh());
    for (const type of ["pointerenter", "focus"]) this.#undo.addEventListener(type, () => this.refresh());
  }

  undo(count = 1) {
    this.#move({ verb: "undo", count });
  }

  /** @param {string} task Its id. */
  retry(task) {
    this.#move({ verb: "resetTask", task });
  }

  async refresh() {
    this.#isStale = true;
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    while (this.#isStale) {
      this.#isStale = false;
      // The button History shows the reason for a failure.
      const history = await this.#session.request({ verb: "history" }).catch(() => null);
      if (history) this.#show(history);
    }
    this.#isRefreshing = false;
  }

  /** @param {HistoryView} history */
  #show({ canReturn, undo, redo }) {
    this.#undo.hidden = this.#redo.hidden = !canReturn;
    this.#undo.disabled = !undo;
    this.#redo.disabled = !redo;
    this.#undo.title = undo ? t("Undo: {action}", { action: localized(undo) }) : t("Undo");
    this.#redo.title = redo ? t("Redo: {action}", { action: localized(redo) }) : t("Redo");
    this.#undo.lastElementChild?.replaceChildren(this.#undo.title);
    for (const control of [this.#undo, this.#redo]) control.setAttribute("aria-label", control.title);
  }

  /** @param {import("./history.js").Move} request */
  #move(request) {
    if (this.#isMoving) return;
    this.#isMoving = true;
    this.#notices.attempt(async () => {
      try {
        await this.#session.request(request);
      } catch (error) {
        this.#isMoving = false;
        throw error;
      }
    });
  }

  #showHistory() {
    this.#notices.attempt(async () => {
      showHistory(await this.#session.request({ verb: "history" }), (request) => this.#move(request));
    });
  }
}
