// All terminals of a lab: opens and closes them, routes their output, and chooses one for a clicked command.

import { t } from "../book/messages.js";
import { element, store, stored } from "../book/page.js";
import { button } from "./controls.js";
import { Terminal } from "./terminal.js";

/** @import { Panes } from "./panes.js" */
/** @import { Session } from "./session.js" */

const COUNT_MAX = 8;
/** How long a clicked command waits for a busy terminal before it goes to another one. */
const PATIENCE_MS = 1000;
const SCREEN_READER = "labkit-screen-reader";
/** Keys that the keyboard of a phone or tablet lacks. */
const TOUCH_KEYS = {
  Tab: "\t",
  "Ctrl-C": "\x03",
  "Ctrl-D": "\x04",
  "↑": "\x1b[A",
  "←": "\x1b[D",
  "→": "\x1b[C",
  Enter: "\r",
};

export class Terminals {
  addButton = button(t("New terminal"), () => this.#add(), "small quiet icon", "plus");
  wrapButton = button(t("Wrap long lines"), () => this.#flipWrapping(), "small quiet icon", "wrap");
  screenReaderButton = button(t("Screen reader mode"), () => this.#flipScreenReader(), "quiet");
  /** Called when a command has ended. */
  onPrompt = () => {};
  #session;
  #panes;
  /** @type {Map<number, Terminal>} */
  #terminals = new Map();
  #lastNumber = 0;
  /** @type {Map<Terminal, HTMLElement>} */
  #tabs = new Map();
  /** The reader's choice for all terminals. @type {boolean | undefined} */
  #wrapsLines;
  /** @type {Terminal | undefined} */
  #lastUsed;

  /** @param {Session} session @param {Panes} panes */
  constructor(session, panes) {
    this.#session = session;
    this.#panes = panes;
    this.screenReaderButton.ariaPressed = stored(SCREEN_READER) ?? "false";
    session.on("started", ({ moved }) => {
      for (const terminal of this.#terminals.values()) terminal.openShell(moved);
      if (this.#terminals.size === 0) this.#add();
    });
    session.on("output", ({ terminal, text }) => this.#terminals.get(terminal)?.write(text));
    session.on("exited", ({ terminal }) => this.#remove(terminal));
    document.addEventListener("themechange", () => {
      for (const terminal of this.#terminals.values()) terminal.applyTheme();
    });
  }

  /** Puts a command into the terminal that was used last, or into another one if that is busy. @param {string} command */
  async insert(command) {
    for (let waited = 0; waited < PATIENCE_MS && this.#lastUsed?.state === "busy"; waited += 50) {
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    const free = [this.#lastUsed, ...this.#terminals.values()].find((other) => other && other.state !== "busy");
    const terminal = free ?? this.#add() ?? this.#lastUsed;
    if (!terminal) return;
    this.#panes.select(terminal);
    terminal.insert(command);
  }

  #add() {
    if (!this.#session.isRunning || this.#terminals.size >= COUNT_MAX) return undefined;
    // Numbers are not reused in the protocol, because messages of a closed shell may be under way. Titles are reused.
    const number = ++this.#lastNumber;
    const titles = Array.from({ length: COUNT_MAX }, (_, index) => t("Terminal {number}", { number: index + 1 }));
    const terminal = new Terminal(this.#session, {
      number,
      title: titles.find((title) => ![...this.#terminals.values()].some((other) => other.title === title)) ?? "",
      onState: () => {
        this.#showStates();
        if (terminal.state === "prompt") this.onPrompt();
      },
      onWrap: () => this.#showStates(),
      close: () => {
        this.#session.send({ type: "close", terminal: number });
        this.#remove(number);
      },
    });
    this.#tabs.set(terminal, this.#panes.add(terminal, this.#terminals.size === 0 ? "console" : "apart"));
    this.#terminals.set(number, terminal);
    this.addButton.disabled = this.#terminals.size >= COUNT_MAX;
    this.#lastUsed = terminal;
    terminal.element.addEventListener("focusin", () => {
      this.#lastUsed = terminal;
      this.#showStates();
    });
    this.#panes.select(terminal);
    terminal.attach();
    terminal.element.append(touchKeys(terminal));
    this.#configure();
    terminal.openShell();
    terminal.focus();
    return terminal;
  }

  /** @param {number} number */
  #remove(number) {
    const terminal = this.#terminals.get(number);
    if (!terminal) return;
    this.#terminals.delete(number);
    this.#tabs.delete(terminal);
    this.addButton.disabled = false;
    if (this.#lastUsed === terminal) this.#lastUsed = [...this.#terminals.values()].at(-1);
    if (this.#terminals.size === 0) this.#add();
    this.#panes.remove(terminal);
    terminal.dispose();
    this.#showStates();
  }

  /** Only the terminal that gets the next clicked command has the state `prompt`. */
  #showStates() {
    for (const [terminal, tab] of this.#tabs) {
      tab.dataset.state = terminal.state === "prompt" && terminal !== this.#lastUsed ? "idle" : terminal.state;
    }
    this.wrapButton.ariaPressed = String(this.#lastUsed?.wraps ?? true);
  }

  #flipWrapping() {
    this.#wrapsLines = !this.#lastUsed?.wraps;
    this.#configure();
  }

  #flipScreenReader() {
    this.screenReaderButton.ariaPressed = String(this.screenReaderButton.ariaPressed !== "true");
    store(SCREEN_READER, this.screenReaderButton.ariaPressed);
    this.#configure();
  }

  #configure() {
    const [wrapsLines, supportsScreenReader] = [this.#wrapsLines, this.screenReaderButton.ariaPressed === "true"];
    for (const terminal of this.#terminals.values()) terminal.configure({ wrapsLines, supportsScreenReader });
  }
}

/** @param {Terminal} terminal */
function touchKeys(terminal) {
  const keys = Object.entries(TOUCH_KEYS).map(([label, text]) => button(label, () => terminal.input(text), "small"));
  const row = element("div", { class: "lab-keys" }, ...keys);
  // The terminal keeps the focus, so that the keyboard stays on the screen.
  row.addEventListener("mousedown", (event) => event.preventDefault());
  return row;
}
