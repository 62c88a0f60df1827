// All terminals of a lab: opens and closes them, routes their output, and chooses one for a clicked command.

import { t } from "../book/messages.js";
import { element, store, stored } from "../book/page.js";
import { button } from "./controls.js";
import { Terminal } from "./terminal.js";

/** @import { Session } from "./session.js" */
/** @import { Tabs } from "./tabs.js" */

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
  wrapButton = button(t("Wrap long lines"), () => this.#flip(this.wrapButton), "small quiet icon", "wrap");
  screenReaderButton = button(t("Screen reader mode"), () => this.#flip(this.screenReaderButton), "quiet");
  /** Called when a command has ended. */
  onPrompt = () => {};
  #session;
  #tabs;
  /** @type {Map<number, Terminal>} */
  #terminals = new Map();
  #lastNumber = 0;
  #choosesWrapping = false;
  /** @type {Terminal | undefined} */
  #lastUsed;

  /** @param {Session} session @param {Tabs} tabs */
  constructor(session, tabs) {
    this.#session = session;
    this.#tabs = tabs;
    this.wrapButton.ariaPressed = "true";
    this.screenReaderButton.ariaPressed = stored(SCREEN_READER) ?? "false";
    session.on("started", () => {
      for (const terminal of this.#terminals.values()) terminal.openShell();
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
    this.#tabs.select(terminal);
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
        tab.dataset.state = terminal.state;
        if (terminal.state === "prompt") this.onPrompt();
      },
      // Until the reader chooses, tables scroll and prose wraps.
      onLongLines: (areTable) => {
        if (!this.#choosesWrapping) this.wrapButton.ariaPressed = String(!areTable);
        this.#configure();
      },
      close: () => {
        this.#session.send({ type: "close", terminal: number });
        this.#remove(number);
      },
    });
    const tab = this.#tabs.add(terminal);
    this.#terminals.set(number, terminal);
    this.addButton.disabled = this.#terminals.size >= COUNT_MAX;
    this.#lastUsed = terminal;
    terminal.element.addEventListener("focusin", () => {
      this.#lastUsed = terminal;
    });
    this.#tabs.select(terminal);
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
    this.addButton.disabled = false;
    if (this.#lastUsed === terminal) this.#lastUsed = [...this.#terminals.values()].at(-1);
    if (this.#terminals.size === 0) this.#add();
    this.#tabs.remove(terminal);
    terminal.dispose();
  }

  /** @param {HTMLButtonElement} setting */
  #flip(setting) {
    setting.ariaPressed = String(setting.ariaPressed !== "true");
    this.#choosesWrapping ||= setting === this.wrapButton;
    store(SCREEN_READER, this.screenReaderButton.ariaPressed);
    this.#configure();
  }

  #configure() {
    const [wrapsLines, supportsScreenReader] = [this.wrapButton, this.screenReaderButton].map(
      ({ ariaPressed }) => ariaPressed === "true",
    );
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
