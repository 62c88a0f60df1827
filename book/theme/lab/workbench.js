// Assembles the workbench: terminals, editor, picture and checks. It is loaded when the reader starts a lab.

import { member } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { Checks } from "./checks.js";
import { clockMenu } from "./clock.js";
import { button, download, menu } from "./controls.js";
import { copyMark } from "./copy.js";
import { cover } from "./cover.js";
import { Drafts } from "./drafts.js";
import { serveEdits } from "./edits.js";
import { Files } from "./files.js";
import { cycleFocus, dock, showDocked } from "./layout.js";
import { Notices } from "./notices.js";
import { Panes } from "./panes.js";
import { picturePane } from "./picture.js";
import { resetPreferences } from "./preferences.js";
import { Session } from "./session.js";
import { Terminals } from "./terminals.js";
import { UndoControls } from "./undo.js";
import { showVariants } from "./variants.js";
import { watchStorage, workItems } from "./work.js";

/**
 * @typedef {object} Options
 * @property {import("./connection").Host} host
 * @property {string | null} lab `null` for the playground.
 * @property {HTMLElement} [container] Without one, the workbench is beside the text.
 * @property {import("./copy.js").Copy} [copy] The work in a link, which replaces the reader's own.
 * @property {() => void} onClose
 */

/** @param {Options} options */
export async function createWorkbench(options) {
  const [inClass] = await Promise.all([
    member && import("../class/workbench.js"),
    loadStyle(new URL("vendor/xterm.css", import.meta.url)),
    loadStyle(new URL("workbench.css", import.meta.url)),
    // xterm.js measures the font once. If it cannot be loaded, the next font in the list is measured.
    document.fonts.load("13px 'JetBrains Mono'").catch(() => {}),
  ]);
  return new Workbench(options, inClass?.ClassControls);
}

class Workbench {
  #element = element("section", { class: "lab-bench", hidden: "", "aria-label": t("Workbench") });
  #session;
  #terminals;
  #dock;
  /** A command that was clicked before the lab was running. @type {string | undefined} */
  #pending;

  /** @param {Options} options @param {typeof import("../class/workbench.js").ClassControls} [ClassControls] */
  constructor(options, ClassControls) {
    const { lab, container, onClose } = options;
    const [notices, panes] = [new Notices(), new Panes(this.#element, Boolean(container))];
    const session = new Session(options, notices);
    const terminals = new Terminals(session, panes);
    this.#session = session;
    this.#terminals = terminals;
    const drafts = new Drafts(session, notices);
    const files = new Files(session, notices, drafts);
    panes.add(picturePane(session, notices), "picture-pane");
    panes.add(files, "files-pane").append(files.subtitle);
    files.acceptDrops(this.#element, () => panes.select(files));
    serveEdits(session, panes, drafts);
    watchStorage(session, notices);
    showVariants(session);

    const close = () => {
      this.#show(false);
      onClose();
    };
    const clock = clockMenu(session, notices);
    const checks = lab ? new Checks(session, notices, (command) => this.insert(command)) : undefined;
    const undo = new UndoControls(session, notices);
    const refresh = () => {
      undo.refresh();
      clock.refresh();
      checks?.refresh();
    };
    terminals.onPrompt = () => {
      refresh();
      files.refresh();
    };
    this.#element.addEventListener("click", ({ target, pointerType }) => {
      refresh();
      // After a click with the mouse, the reader can go on typing.
      const isAction = target instanceof Element && target.closest(".lab-bar button.button, .lab-checks-head button");
      if (isAction && pointerType === "mouse") panes.focus();
    });
    const more = menu(
      t("More"),
      "more",
      ...workItems(session, notices),
      element("hr", {}),
      button(t("Reset the layout"), resetPreferences, "quiet"),
      terminals.screenReaderButton,
    );
    const ofClass =
      ClassControls && checks && session.isInClass ? [new ClassControls(session, notices, checks.exam).element] : [];
    panes.addControls(terminals.addButton, ...ofClass, ...undo.buttons, terminals.wrapButton, clock.element, more);
    this.#element.append(
      checks?.exam.banner ?? "",
      element("div", { class: "lab-screen" }, panes.element, cover(session, close), notices.element, undo.status),
    );
    if (options.copy) this.#element.prepend(copyMark(options.copy));
    cycleFocus(this.#element);
    if (checks) this.#element.append(checks.element);
    this.#dock = container ? undefined : dock(this.#element, () => panes.focus());
    container?.append(this.#element);

    panes.setInert(true);
    session.on("interrupted", () => panes.setInert(true));
    session.on("started", () => {
      panes.setInert(false);
      panes.focus();
      if (this.#pending) this.insert(this.#pending);
    });
    session.on("halted", ({ reason }) => reason === "stopped" && close());
    session.on("download", ({ name, text }) => download(name, text));
  }

  /** Shows the workbench, and starts the lab unless it is open already. */
  open() {
    this.#dock?.raise();
    if (!this.#element.hidden) return;
    this.#show(true);
    this.#session.connect();
  }

  /** @param {string} command */
  insert(command) {
    this.#dock?.raise();
    this.#pending = this.#session.isRunning ? undefined : command;
    if (this.#session.isRunning) this.#terminals.insert(command);
  }

  /** @param {boolean} isShown */
  #show(isShown) {
    if (this.#dock) showDocked(this.#element, isShown);
    else this.#element.hidden = !isShown;
  }
}
