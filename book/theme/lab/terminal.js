// One terminal: xterm.js, connected to a shell on the lab's workstation.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { followInputMethod } from "./composition.js";
import { breakProse, TABLE_ROW } from "./long-lines.js";
import { FitAddon, Terminal as Xterm } from "./vendor/xterm.js";

/** @import { Session } from "./session.js" */

/** The shell enables bracketed paste while it reads a command, which tells the page when it is at the prompt. */
const BRACKETED_PASTE = 2004;
/** Ctrl-E and Ctrl-U. The reader can get the deleted text back with Ctrl-Y. */
const CLEAR_LINE = "\x05\x15";
/** Resets the modes and colors that an interrupted program has left. */
const SOFT_RESET = "\x1b[!p";

/** Width of a terminal that does not wrap lines. The tables of `kubectl get -o wide` fit. */
const WIDE_COLUMNS = 200;
const PROMPT = /^\S+ ?[#$] /;

/** A terminal is dark in both themes. */
const COLORS = {
  selectionBackground: "#85adff55",
  cursor: "#85adff",
  black: "#29313e",
  red: "#ff948a",
  green: "#63d392",
  yellow: "#edbf5c",
  blue: "#85adff",
  magenta: "#bfa3ff",
  cyan: "#5fd0d8",
  white: "#dde3ec",
  brightBlack: "#98a3b4",
};

export class Terminal {
  icon = /** @type {const} */ ("terminal");
  element = element("div", { class: "lab-terminal" });
  /** @type {"starting" | "prompt" | "busy"} */
  state = "starting";
  wraps = true;
  #session;
  #number;
  #xterm;
  #fit = new FitAddon();
  #resizes = new ResizeObserver(() => {
    this.#noteLongLines();
    this.#resize();
  });
  #onState;
  #onWrap;
  /** Counts the shells of this terminal. Output of an earlier shell must not be acknowledged to the next one. */
  #shell = 0;
  /** A command to insert at the next prompt. @type {string | undefined} */
  #pending;
  #isPromptNoted = false;
  /** @type {Map<import("@xterm/xterm").IMarker, { width: number, color?: { dispose(): void } }>} */
  #prompts = new Map();
  /** The reader's choice. Without one, tables scroll and prose wraps. @type {boolean | undefined} */
  #choiceToWrap;
  /** Whether the shell was told the visible width instead of the real one. */
  #isNarrowed = false;
  #forgetComposition = () => {};
  #viewport = element("div", { class: "lab-viewport" });

  /**
   * @param {Session} session
   * @param {{ number: number, title: string, onState(): void, onWrap(): void, close(): void }} options
   */
  constructor(session, { number, title, onState, onWrap, close }) {
    this.title = title;
    this.close = close;
    this.#session = session;
    this.#number = number;
    this.#onState = onState;
    this.#onWrap = onWrap;
    const style = getComputedStyle(document.documentElement);
    this.#xterm = new Xterm({
      fontFamily: style.getPropertyValue("--font-mono"),
      fontSize: innerWidth < 1600 ? 12 : 13,
      lineHeight: 1.1,
      scrollback: 5000,
      cursorStyle: "bar",
      cursorWidth: 2,
      minimumContrastRatio: 4.5,
      // For decorations.
      allowProposedApi: true,
    });
    this.#xterm.loadAddon(this.#fit);
    this.#xterm.attachCustomKeyEventHandler((event) => !this.#isForBrowser(event));
    this.#xterm.buffer.onBufferChange(() => this.#colorPrompts());
    this.#xterm.onData((text) => this.input(text));
    this.#xterm.onResize(({ cols }) => this.#reportWidth(cols));
    this.#xterm.onWriteParsed(() => {
      if (this.state === "busy") this.#noteLongLines();
      this.#notePrompt();
    });
    this.#xterm.onCursorMove(() => this.#followCursor());
    for (const final of ["h", "l"]) {
      this.#xterm.parser.registerCsiHandler({ prefix: "?", final }, (modes) => {
        if (modes.includes(BRACKETED_PASTE)) this.#setState(final === "h" ? "prompt" : "busy");
        return false;
      });
    }
    this.applyTheme();
  }

  /** Draws the terminal. Its element must be visible. */
  attach() {
    this.#xterm.open(this.element.appendChild(this.#viewport));
    const help = t("Press F6 or Shift+Tab to leave the terminal.");
    this.#xterm.textarea?.setAttribute("aria-label", `${this.title}. ${help}`);
    this.#resizes.observe(this.element);
    scrollByTouch(this.#viewport, this.#xterm);
    this.#forgetComposition = followInputMethod(this.#viewport, this.#xterm, (text) => {
      this.#xterm.scrollToBottom();
      this.#send(text);
    });
  }

  /** Opens a shell. The output of the previous one stays on the screen. @param {string | null} [moved] What was undone or reset. */
  openShell(moved) {
    if (this.#shell++ > 0) {
      const leaveFullScreen = this.#xterm.buffer.active.type === "alternate" ? "\x1b[?1049l" : "";
      this.#xterm.write(`${leaveFullScreen}${SOFT_RESET}\r\n\x1b[90m── ${t("new shell")} ──\x1b[0m\r\n`);
      if (moved) this.#writeMove(moved);
    } else if (this.#number === 1) {
      const welcome = t("Click a command, or type help.");
      this.#xterm.write(`\x1b[90m${welcome}\x1b[0m\r\n`);
    }
    this.#setState("starting");
    this.#session.send({ type: "open", terminal: this.#number, columns: this.#xterm.cols, rows: this.#xterm.rows });
  }

  /** @param {string} moved */
  #writeMove(moved) {
    // The text quotes a command, which may come from somebody's file.
    const [headline, ...details] = moved.split("\n").map((line) => line.replace(/\p{Cc}/gu, " "));
    this.#xterm.writeln(`\x1b[33m${headline}\x1b[0m`);
    for (const line of details) this.#xterm.writeln(`\x1b[90m${line}\x1b[0m`);
  }

  /** Shows output. The lab waits for the acknowledgement, so endless output cannot flood the page. @param {string} text */
  write(text) {
    const shell = this.#shell;
    const shown = this.state === "busy" && this.#keepsTable() ? breakProse(text, this.#proseColumns()) : text;
    this.#xterm.write(
      shown,
      () => shell === this.#shell && this.#session.send({ type: "ack", terminal: this.#number }),
    );
  }

  /** @param {string} text */
  input(text) {
    this.#forgetComposition();
    this.#send(text);
  }

  /** @param {string} text */
  #send(text) {
    if (text === "\r") this.#noteEnter();
    delete this.element.dataset.advice;
    this.#session.send({ type: "input", terminal: this.#number, text });
  }

  /** Replaces the command line as soon as the shell reads one. The reader presses Enter. @param {string} command */
  insert(command) {
    this.#pending = command;
    if (this.state !== "prompt") return;
    this.#pending = undefined;
    this.input(`${CLEAR_LINE}\x1b[200~${command}\x1b[201~`);
    this.element.dataset.advice = t("Press Enter to run the command");
    // The advice must not cover the command.
    this.element.classList.toggle("advice-on-top", this.#xterm.buffer.active.cursorY > this.#xterm.rows / 2);
    this.#xterm.scrollToBottom();
  }

  focus() {
    this.#xterm.textarea?.focus({ preventScroll: true });
  }

  applyTheme() {
    const style = getComputedStyle(document.documentElement);
    const [background, foreground] = ["--terminal", "--terminal-text"].map((name) => style.getPropertyValue(name));
    this.#xterm.options.theme = { ...COLORS, background, foreground };
  }

  /** @param {{ wrapsLines: boolean | undefined, supportsScreenReader: boolean }} settings */
  configure({ wrapsLines, supportsScreenReader }) {
    this.#xterm.options.screenReaderMode = supportsScreenReader;
    this.#choiceToWrap = wrapsLines;
    this.#wrap(this.wraps);
    this.#resize();
  }

  dispose() {
    this.#shell++;
    this.#resizes.disconnect();
    this.#xterm.dispose();
  }

  /** @param {boolean} suitsText */
  #wrap(suitsText) {
    const wraps = this.#choiceToWrap ?? suitsText;
    if (wraps === this.wraps) return;
    this.wraps = wraps;
    this.#viewport.classList.toggle("wide", !wraps);
    this.#resize();
    this.#onWrap();
  }

  #resize() {
    const size = this.element.clientHeight > 0 && this.#fit.proposeDimensions();
    if (!size) return;
    const buffer = this.#xterm.buffer.active;
    const top = buffer.cursorY < this.#xterm.rows - 1 && this.#xterm.registerMarker(-buffer.cursorY);
    this.#xterm.resize(Math.max(size.cols, this.wraps ? 0 : WIDE_COLUMNS), size.rows);
    if (!top) return;
    // When lines are no longer wrapped, xterm.js fills the screen with earlier lines, even if the reader cleared them.
    const returned = top.line - buffer.baseY;
    top.dispose();
    if (returned > 0) this.#xterm.write(scrollUp(returned, buffer.cursorY, size.rows));
  }

  /** @param {number} columns */
  #reportWidth(columns) {
    this.#isNarrowed = columns !== this.#xterm.cols;
    if (this.#shell === 0) return;
    this.#session.send({ type: "resize", terminal: this.#number, columns, rows: this.#xterm.rows });
  }

  /** Whether the screen shows a table that wrapping would break. */
  #keepsTable() {
    const buffer = this.#xterm.buffer.active;
    if (this.wraps || this.#choiceToWrap !== undefined || buffer.type === "alternate") return false;
    const columns = this.#visibleColumns();
    const rows = Array.from({ length: buffer.cursorY }, (_, row) => buffer.getLine(buffer.baseY + row));
    const lines = rows.map((row) => row?.translateToString(true) ?? "");
    return lines.some((line) => line.length > columns && TABLE_ROW.test(line));
  }

  /** The last columns of a terminal that scrolls sideways fade out. */
  #proseColumns() {
    return this.#visibleColumns() - 2;
  }

  #followCursor() {
    if (this.wraps || this.state !== "prompt") return;
    const { scrollWidth, clientWidth } = this.#viewport;
    this.#viewport.scrollLeft =
      (scrollWidth * (this.#xterm.buffer.active.cursorX + 8)) / this.#xterm.cols - clientWidth;
  }

  /** labkit wraps its own prose to the width of the terminal, so that must be the visible width. */
  #noteEnter() {
    const line = this.#cursorLine().trimEnd();
    if (line.replace(PROMPT, "").startsWith("labkit ") && line.length < this.#proseColumns()) {
      if (this.#keepsTable()) this.#reportWidth(this.#proseColumns());
      else this.#wrap(true);
    }
    this.#setState("busy");
  }

  #cursorLine() {
    const buffer = this.#xterm.buffer.active;
    return buffer.getLine(buffer.baseY + buffer.cursorY)?.translateToString() ?? "";
  }

  #visibleColumns() {
    return this.#fit.proposeDimensions()?.cols ?? Infinity;
  }

  /** Colors a new prompt. */
  #notePrompt() {
    if (this.state !== "prompt" || this.#isPromptNoted) return;
    const prompt = this.#cursorLine().match(PROMPT)?.[0];
    if (!prompt) return;
    this.#isPromptNoted = true;
    const marker = this.#xterm.registerMarker();
    this.#prompts.set(marker, { width: prompt.length });
    marker.onDispose(() => this.#prompts.delete(marker));
    this.#colorPrompts();
    this.#noteLongLines();
  }

  /** xterm.js would also apply the colors to the same rows of a pager's screen. */
  #colorPrompts() {
    for (const [marker, prompt] of this.#prompts) {
      if (this.#xterm.buffer.active.type === "normal") {
        prompt.color ??= this.#xterm.registerDecoration({ marker, width: prompt.width, foregroundColor: COLORS.blue });
      } else {
        prompt.color?.dispose();
        prompt.color = undefined;
      }
    }
  }

  /** Chooses between wrapping and scrolling by the lines of the last command that do not fit. */
  #noteLongLines() {
    if (this.#xterm.buffer.active.type === "alternate" || this.element.clientWidth === 0) return;
    const columns = this.#visibleColumns();
    const longLines = this.#lastOutput().filter((line) => line.length > columns);
    if (longLines.length > 0 && !this.#keepsTable()) this.#wrap(!longLines.every((line) => TABLE_ROW.test(line)));
  }

  /** Returns the lines on the screen between the previous prompt and the cursor, last line first. */
  #lastOutput() {
    const buffer = this.#xterm.buffer.active;
    const lines = [];
    for (let row = buffer.cursorY - 1, text = ""; row >= 0; row--) {
      const line = buffer.getLine(buffer.baseY + row);
      text = line?.translateToString() + text;
      if (line?.isWrapped) continue;
      if (PROMPT.test(text)) break;
      lines.push(text.trimEnd());
      text = "";
    }
    return lines;
  }

  /** @param {Terminal["state"]} state */
  #setState(state) {
    this.state = state;
    this.#isPromptNoted = false;
    if (state === "prompt" && this.#isNarrowed) this.#reportWidth(this.#xterm.cols);
    this.#onState();
    if (this.#pending) this.insert(this.#pending);
  }

  /** Whether a key leaves the terminal, copies the selection or pastes. @param {KeyboardEvent} event */
  #isForBrowser({ code, key, ctrlKey, shiftKey }) {
    if (key === "Tab") return shiftKey;
    if (key === "F6") return true;
    return ctrlKey && (code === "KeyV" || code === "Backquote" || (code === "KeyC" && this.#xterm.hasSelection()));
  }
}

/**
 * Returns the sequence that moves lines from the screen into the scrollback. The cursor stays with its text.
 * @param {number} lines @param {number} cursorRow @param {number} rows
 */
function scrollUp(lines, cursorRow, rows) {
  const steps = rows - 1 - cursorRow + lines;
  return `${"\x1bD".repeat(steps)}\x1b[${steps}A`;
}

/** xterm.js scrolls only with a wheel. @param {HTMLElement} viewport @param {Xterm} xterm */
function scrollByTouch(viewport, xterm) {
  let start = { y: 0, row: 0 };
  viewport.addEventListener("pointerdown", ({ clientY }) => {
    start = { y: clientY, row: xterm.buffer.active.viewportY };
  });
  viewport.addEventListener("pointermove", ({ pointerType, clientY }) => {
    const rows = ((start.y - clientY) * xterm.rows) / viewport.clientHeight;
    if (pointerType === "touch") xterm.scrollToLine(Math.max(0, Math.round(start.row + rows)));
  });
}
