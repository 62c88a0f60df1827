// The tab with the files of the workstation's home folder. Changes are saved as the reader types. Saving a
// program runs it, so a script is saved only on request, or when the reader leaves the editor.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, messageOf } from "./controls.js";
import { createEditor, isScript } from "./editor.js";
import { FileActions, UPLOAD_MIB_MAX } from "./file-actions.js";

/** @import { Drafts } from "./drafts.js" */
/** @import { Notices } from "./notices.js" */
/** @import { Session } from "./session.js" */

export class Files {
  title = t("Files");
  icon = /** @type {const} */ ("file");
  /** Names the open file in the tab, if the lab has a program. */
  subtitle = element("span", { class: "name subtitle" });
  #session;
  #notices;
  #drafts;
  #actions;
  /** The buttons that need a file. */
  #fileButtons;
  #list = element("select", { "aria-label": t("File") });
  #status = element("span", { class: "path" });
  #content = element("div", { class: "lab-editor-content" });
  #saveButton = button("", () => this.#save(), "small primary");
  /** The files of the lab's programs. @type {string[]} */
  #programs = [];
  /** @type {{ path: string, editor: ReturnType<typeof createEditor> } | undefined} */
  #open;

  /** @param {Session} session @param {Notices} notices @param {Drafts} drafts */
  constructor(session, notices, drafts) {
    this.#session = session;
    this.#notices = notices;
    this.#drafts = drafts;
    const actions = new FileActions(session, notices, drafts, (path) => this.#read(path).then(() => this.focus()));
    this.#actions = actions;
    /** @param {string} label @param {import("./controls.js").Icon} image @param {(path: string) => unknown} run */
    const action = (label, image, run) =>
      button(label, () => notices.attempt(() => run(this.#list.value)), "small quiet icon", image);
    this.#fileButtons = [
      action(t("Download the file"), "download", (path) => actions.download(path)),
      action(t("Rename the file"), "edit", (path) => actions.rename(path)),
      action(t("Delete the file"), "trash", (path) => actions.delete(path)),
    ];
    const buttons = element(
      "div",
      { class: "lab-file-actions" },
      action(t("New file"), "plus", () => actions.create()),
      action(t("Upload files"), "upload", () => actions.chooseUploads()),
      ...this.#fileButtons,
    );
    const bar = element("div", { class: "lab-editor-bar" }, this.#list, this.#status, buttons, this.#saveButton);
    this.element = element("div", { class: "lab-editor" }, bar, this.#content);
    Object.assign(this.#saveButton, { title: "Ctrl+S", hidden: true });
    // The editor keeps the focus, because losing it would save a second time.
    this.#saveButton.addEventListener("mousedown", (event) => event.preventDefault());
    this.#list.addEventListener("change", () => this.#show(this.#list.value));
    // The reader's next command must find the text in the file.
    this.#content.addEventListener("focusout", () => drafts.write());
    drafts.onChange = () => this.#showStatus();
    session.on("started", ({ programs }) => {
      this.#programs = programs.map((name) => `${name}.js`);
      this.#showStatus();
      this.refresh();
    });
  }

  focus() {
    this.#open?.editor.focus();
  }

  setVisible() {
    this.refresh();
  }

  /** Reads the files again, because commands may have changed them. */
  refresh() {
    if (!this.element.hidden) this.#notices.attempt(() => this.#read());
  }

  /** Uploads the files that the reader drops on an element. @param {HTMLElement} target @param {() => void} reveal */
  acceptDrops(target, reveal) {
    /** @param {DragEvent} event */
    const accept = (event) => {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      // The editor would insert the file as text.
      event.stopPropagation();
      if (event.type !== "drop") return;
      const files = [...event.dataTransfer.files];
      reveal();
      this.#notices.attempt(() => this.#actions.upload(files));
    };
    target.addEventListener("dragover", accept, true);
    target.addEventListener("drop", accept, true);
  }

  /** Lists the files, and opens one. @param {string} [path] By default, the open one. */
  async #read(path) {
    const paths = (await this.#session.request({ verb: "listFiles" })).map(({ path }) => path);
    const wanted = path ?? (this.#list.value || this.#programs[0]);
    this.#list.replaceChildren(...paths.map((path) => new Option(path, path, false, path === wanted)));
    for (const control of [this.#list, ...this.#fileButtons]) control.hidden = paths.length === 0;
    if (paths.length > 0) return this.#show(this.#list.value);
    this.#showMessage(
      t("Your home folder is empty. Create a file, or drop files here to upload them, up to {limit} MiB each.", {
        limit: UPLOAD_MIB_MAX,
      }),
    );
  }

  /** @param {string} path */
  async #show(path) {
    try {
      const read = await this.#session.request({ verb: "readFile", path });
      const text = this.#drafts.get(path) ?? read;
      const isShown =
        this.#open?.path === path && this.#open.editor.state.doc.toString() === text.replace(/\r\n?/g, "\n");
      if (isShown || path !== this.#list.value) return;
      const onChange = (/** @type {string} */ text) => this.#drafts.set(path, { text, waits: isScript(path) });
      const editor = createEditor({ file: path, text, onChange, onSave: () => this.#save() });
      const hadFocus = this.#open?.editor.hasFocus;
      this.#replace(editor.dom, { path, editor });
      if (hadFocus) editor.focus();
    } catch (error) {
      if (path === this.#list.value) this.#showMessage(messageOf(error));
    }
  }

  /** Also writes an unchanged script, so that its program starts. */
  #save() {
    const open = this.#open;
    if (open && isScript(open.path)) this.#drafts.set(open.path, { text: open.editor.state.doc.toString() });
    this.#drafts.write();
  }

  /** @param {string} text */
  #showMessage(text) {
    this.#replace(element("p", { class: "lab-empty" }, text), undefined);
  }

  /** @param {HTMLElement} content @param {{ path: string, editor: ReturnType<typeof createEditor> } | undefined} open */
  #replace(content, open) {
    this.#open?.editor.destroy();
    this.#open = open;
    this.#content.replaceChildren(content);
    this.#showStatus();
  }

  #showStatus() {
    const isSaved = this.#open && this.#drafts.get(this.#open.path) === undefined;
    this.#status.textContent = isSaved ? t("Saved") : this.#open ? t("Not saved yet") : "";
    const path = this.#open?.path;
    this.subtitle.textContent = this.#programs.length > 0 ? (path ?? this.#programs[0]) : "";
    this.#saveButton.hidden = !path || !isScript(path);
    this.#saveButton.textContent = path && this.#programs.includes(path) ? t("Save and run") : t("Save");
  }
}
