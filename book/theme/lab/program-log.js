// The tab with the log of the reader's programs, and with the result of the last save. Counterpart: `labkit logs --follow`.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { proseWithLines, redraw } from "./controls.js";
import { isScript } from "./editor.js";

/** @import { Notices } from "./notices.js" */
/** @import { Panes } from "./panes.js" */
/** @import { LogLineView, ProgramLoad } from "./protocol" */
/** @import { Session } from "./session.js" */

const INTERVAL_MS = 1000;
const LINES_MAX = 300;

export class ProgramLog {
  title = t("Log");
  icon = /** @type {const} */ ("log");
  #outcome = element("div", { class: "lab-outcome", role: "status" });
  #lines = element("ol", { "data-empty": t("Errors and the output of console.log appear here.") });
  element = element("div", { class: "lab-log", tabindex: "0" }, this.#outcome, this.#lines);
  #alarm = element("span", { class: "alarm", role: "img", "aria-label": t("Error"), hidden: "" }, "!");
  #session;
  #notices;
  #panes;
  /** The number of the last line that was read, by program. @type {Map<string, number>} */
  #positions = new Map();
  /** The result of the last save. @type {ProgramLoad | undefined} */
  #load;
  /** The programs whose current version has an error. @type {string[]} */
  #failing = [];
  /** @type {HTMLElement | undefined} */
  #reminder;

  /** @param {Session} session @param {Notices} notices @param {Panes} panes */
  constructor(session, notices, panes) {
    this.#session = session;
    this.#notices = notices;
    this.#panes = panes;
    session.on("started", ({ programs }) => {
      this.#load = undefined;
      this.#failing = [];
      this.#lines.replaceChildren();
      this.#showOutcome();
      for (const name of [...programs, ...this.#positions.keys()]) this.#follow(name);
    });
  }

  /** @param {boolean} isVisible */
  setVisible(isVisible) {
    if (!isVisible) return;
    this.#reminder?.remove();
    this.#scrollToNews();
  }

  /** Dims the lines so far, because the reader is about to replace the source that wrote them. @param {string} path */
  noteWrite(path) {
    if (!isScript(path)) return;
    for (const row of this.#lines.children) row.className = "muted";
  }

  /** Shows the result of saving a file. `load` is `null` unless the file is a changed program. @param {string} path @param {ProgramLoad | null} load */
  noteSave(path, load) {
    // The reader has returned to the source that is still running.
    if (this.#load?.error && path === `${this.#load.name}.js`) load ??= { ...this.#load, error: null };
    if (!load) return;
    if (!this.#positions.has(load.name)) this.#follow(load.name);
    this.#load = load;
    this.#failing = [];
    this.#showOutcome();
    this.#scrollToNews();
    this.#reminder?.remove();
    // The reader may have saved the file by leaving it for the terminal.
    if (document.activeElement?.closest(".lab-editor")) this.#panes.reveal(this);
    if (load.error && this.element.hidden) {
      const reminder = t("`{path}` was saved, but not loaded. The Log tab shows the error.", { path });
      this.#reminder = this.#notices.show(reminder, { kind: "warning" });
    }
  }

  async #read() {
    const failing = [];
    for (const [name, after] of this.#positions) {
      // A lab that has stopped says so itself, and a playground may have lost the program in a reset.
      const log = await this.#session.request({ verb: "logs", name, after }).catch(() => null);
      if (log?.isFailing) failing.push(name);
      if (log?.lines.length) this.#append(name, log.lines);
    }
    this.#failing = failing;
    this.#showOutcome();
  }

  /** Reads a program's log from its start. The tab appears with the first program. @param {string} name */
  #follow(name) {
    const isFirst = this.#positions.size === 0;
    this.#positions.set(name, 0);
    if (!isFirst) return;
    this.#panes.add(this, "second").append(this.#alarm);
    this.#poll();
  }

  async #poll() {
    if (this.#session.isRunning && !document.hidden) await this.#read();
    setTimeout(() => this.#poll(), INTERVAL_MS);
  }

  /** The reason why a source was not loaded is above the lines. */
  #scrollToNews() {
    this.element.scrollTop = this.#load?.error ? 0 : this.element.scrollHeight;
  }

  /** @param {string} name @param {LogLineView[]} lines */
  #append(name, lines) {
    const { scrollHeight, scrollTop, clientHeight } = this.element;
    const isAtEnd = scrollHeight - scrollTop - clientHeight < 2;
    const source = this.#positions.size > 1 ? name : "";
    this.#positions.set(name, lines[lines.length - 1].number);
    this.#lines.append(...lines.map((line) => rowOf(line, line.replica ?? source)));
    for (const row of [...this.#lines.children].slice(0, -LINES_MAX)) row.remove();
    if (isAtEnd) this.#scrollToNews();
  }

  #showOutcome() {
    this.#alarm.hidden = this.#failing.length === 0 && !this.#load?.error;
    redraw(this.#outcome, ...describe(this.#load, this.#failing));
  }
}

/** @param {LogLineView} line @param {string} source */
function rowOf({ date, isError, text }, source) {
  const time = date.slice("2000-01-01T".length, "2000-01-01T00:00:00".length);
  const head = element("span", { class: "muted" }, `${time} ${source}`.trim());
  return element("li", { class: isError ? "failed" : "" }, head, element("samp", {}, localized(text)));
}

/** @param {ProgramLoad | undefined} load @param {string[]} failing */
function describe(load, failing) {
  if (load?.error) {
    return [
      element("p", { class: "failed" }, t("This version of {name} was not loaded.", { name: load.name })),
      element("samp", { class: "lab-lines" }, localized(load.error)),
    ];
  }
  const warnings = load?.warnings ?? [];
  return [
    ...failing.map((name) => element("p", { class: "failed" }, t("{name} has reported an error.", { name }))),
    load && !failing.includes(load.name) ? element("p", {}, t("{name} is running.", { name: load.name })) : "",
    ...warnings.map((warning) => element("p", { class: "warning" }, ...proseWithLines(localized(warning)))),
  ];
}
