// Assembles the workbench: terminals, editor, picture and tasks. It is loaded when the reader starts a lab.

import { member } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { clockMenu } from "./clock.js";
import { button, download, menu } from "./controls.js";
import { copyMark } from "./copy.js";
import { cover } from "./cover.js";
import { Drafts } from "./drafts.js";
import { serveEdits } from "./edits.js";
import { Files } from "./files.js";
import { cycleFocus, dock, showDocked } from "./layout.js";
import { Notices } from "./notices.js";
import { NARROW_PX, Panes } from "./panes.js";
import { picturePane } from "./picture.js";
import { resetPreferences } from "./preferences.js";
import { ProgramLog } from "./program-log.js";
import { Session } from "./session.js";
import { Tasks } from "./tasks.js";
import { Terminals } from "./terminals.js";
import { TrialPane } from "./trial.js";
import { UndoControls } from "./undo.js";
import { showVariants } from "./variants.js";
import { watchStorage, workItems } from "./work.js";

/**
 * @typedef {object} Options
 * @property {import("./connection").Host} host
 * @property {string | null} lab `null` for the playground.
 * @property {import("./shapes.js").Shape} [shape] That of the playground.
 * @property {HTMLElement} [container] Without one, the workbench is beside the text.
 * @property {import("./copy.js").Copy} [copy] The work in a link, which replaces the reader's own.
 * @property {import("./practice-paper.js").Place} [practice] Runs the lab as a question of a practice exam.
 * @property {() => void} onClose
 */

const RETURNS_FOCUS = ":is(.lab-bar, .lab-task-bar, .lab-panel) button.button:not(.lab-check-action)";

/** @param {Options} options */
export async function createWorkbench(options) {
  const [inClass] = await Promise.all([
    member && import("../class/workbench.js"),
    loadStyle(new URL("vendor/xterm.css", import.meta.url)),
    loadStyle(new URL("workbench.css", import.meta.url)),
    loadStyle(new URL("task.css", import.meta.url)),
    loadStyle(new URL("finding.css", import.meta.url)),
    // xterm.js measures the font once. If it cannot be loaded, the next font in the list is measured.
    document.fonts.load("13px 'JetBrains Mono'").catch(() => {}),
  ]);
  return new Workbench(options, inClass?.ClassControls);
}

class Workbench {
  #element = element("section", { class: "lab-bench", hidden: "", "aria-label": t("Workbench") });
  #session;
  #terminals;
  #tasks;
  #dock;
  /** A command that was clicked before the lab was running. @type {string | undefined} */
  #pending;
  /** Whether the reader has opened the workbench, and the lab has not started yet. */
  #isOpening = false;

  /** @param {Options} options @param {typeof import("../class/workbench.js").ClassControls} [ClassControls] */
  constructor(options, ClassControls) {
    const { lab, container, onClose } = options;
    const [notices, panes] = [new Notices(), new Panes(this.#element, Boolean(container))];
    const session = new Session(options, notices);
    const picture = picturePane(session, notices);
    panes.add(picture, "picture-pane");
    // The terminals open after the files, which choose the layout.
    const files = this.#addTabs(session, notices, panes);
    const terminals = new Terminals(session, panes);
    this.#session = session;
    this.#terminals = terminals;
    watchStorage(session, notices);
    showVariants(session, notices);

    const close = () => {
      this.#show(false);
      onClose();
    };
    const clock = clockMenu(session, notices);
    const undo = new UndoControls(session, notices);
    const tasks = lab ? this.#createTasks(notices, panes, undo) : undefined;
    this.#tasks = tasks;
    const refresh = () => {
      undo.refresh();
      clock.refresh();
      tasks?.refresh();
    };
    terminals.onPrompt = () => {
      picture.showPresent();
      refresh();
      files.refresh();
    };
    for (const part of [this.#element, tasks?.panel.element]) {
      part?.addEventListener("click", ({ target, pointerType }) => {
        refresh();
        // After a click with the mouse, the reader can go on typing.
        if (pointerType === "mouse" && target instanceof Element && target.closest(RETURNS_FOCUS)) panes.focus();
      });
    }
    // On a phone, the buttons that are rarely needed are in the menu.
    const isNarrow = innerWidth < NARROW_PX;
    const extras = [undo.historyButton, terminals.wrapButton];
    const more = menu(
      t("More"),
      "more",
      ...(isNarrow ? [terminals.addButton, ...extras, element("hr", {})] : []),
      ...workItems(session, notices),
      element("hr", {}),
      button(t("Reset the layout"), resetPreferences, "quiet"),
      terminals.screenReaderButton,
    );
    const ofClass =
      ClassControls && tasks && session.isInClass ? [new ClassControls(session, notices, tasks.exam).element] : [];
    const controls = [...ofClass, ...undo.buttons, ...(isNarrow ? [] : extras), clock.element, more];
    panes.addControls(isNarrow ? "" : terminals.addButton, ...controls);
    this.#element.append(
      tasks?.exam.banner ?? "",
      element("div", { class: "lab-screen" }, panes.element, cover(session, close), undo.status),
      notices.element,
      tasks?.bar.element ?? "",
    );
    if (options.copy) this.#element.prepend(copyMark(options.copy));
    cycleFocus(this.#element);
    this.#dock = container ? undefined : dock(this.#element, () => panes.focus());
    container?.append(this.#element);
    this.#followSession(panes, close);
  }

  /** Adds the tabs of files and programs. @param {Session} session @param {Notices} notices @param {Panes} panes */
  #addTabs(session, notices, panes) {
    const drafts = new Drafts(session, notices);
    const files = new Files(session, notices, drafts);
    const log = new ProgramLog(session, notices, panes);
    drafts.onWrite = (path) => log.noteWrite(path);
    drafts.onSave = (path, program) => {
      log.noteSave(path, program);
      if (program) this.#tasks?.refresh();
    };
    panes.add(files, "files-pane").append(files.subtitle);
    files.acceptDrops(this.#element, () => panes.select(files));
    serveEdits(session, panes, drafts);
    session.on(
      "started",
      ({ hasTasks, programs }) => hasTasks && programs.length > 0 && panes.arrangeForProgram(files),
    );
    return files;
  }

  /** @param {Notices} notices @param {Panes} panes @param {UndoControls} undo */
  #createTasks(notices, panes, undo) {
    const trial = new TrialPane(this.#session, panes);
    return new Tasks(this.#session, notices, {
      showText: () => this.#dock?.lower(),
      undo: (count) => undo.undo(count),
      retry: (task) => undo.retry(task),
      openTrial: (check) => {
        this.#dock?.raise();
        trial.open(check);
      },
    });
  }

  /** @param {Panes} panes @param {() => void} close */
  #followSession(panes, close) {
    const session = this.#session;
    panes.setInert(true);
    session.on("interrupted", () => panes.setInert(true));
    session.on("started", () => {
      panes.setInert(false);
      panes.focus();
      if (this.#pending) this.insert(this.#pending);
      else if (this.#isOpening && session.lab) this.#dock?.lower();
      this.#isOpening = false;
    });
    session.on("halted", ({ reason }) => (reason === "stopped" ? close() : this.#dock?.raise()));
    session.on("download", ({ name, text }) => download(name, text));
  }

  /** Shows the workbench, and starts the lab unless it is open already. */
  open() {
    this.#dock?.raise();
    if (!this.#element.hidden) return;
    this.#isOpening = true;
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
