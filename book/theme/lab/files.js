// The tab with the files of the workstation's home folder. Changes are saved as the reader types.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, messageOf, openDialog } from "./controls.js";
import { createEditor } from "./editor.js";

/** @import { Drafts } from "./drafts.js" */
/** @import { Notices } from "./notices.js" */
/** @import { Session } from "./session.js" */

export class Files {
  title = t("Files");
  icon = /** @type {const} */ ("file");
  #session;
  #notices;
  #drafts;
  #list = element("select", { "aria-label": t("File") });
  #status = element("span", { class: "path" });
  #content = element("div", { class: "lab-editor-content" });
  /** @type {{ path: string, editor: ReturnType<typeof createEditor> } | undefined} */
  #open;

  /** @param {Session} session @param {Notices} notices @param {Drafts} drafts */
  constructor(session, notices, drafts) {
    this.#session = session;
    this.#notices = notices;
    this.#drafts = drafts;
    const create = button(t("New file"), () => this.#askForName(), "small quiet", "plus");
    const bar = element("div", { class: "lab-editor-bar" }, this.#list, this.#status, create);
    this.element = element("div", { class: "lab-editor" }, bar, this.#content);
    this.#list.addEventListener("change", () => this.#show(this.#list.value));
    // The reader's next command must find the text in the file.
    this.#content.addEventListener("focusout", () => drafts.write());
    drafts.onChange = () => this.#showStatus();
    session.on("started", () => this.setVisible(!this.element.hidden));
  }

  focus() {
    this.#open?.editor.focus();
  }

  /** Reads the files again, because commands may have changed them. @param {boolean} isVisible */
  setVisible(isVisible) {
    if (isVisible) this.#notices.attempt(() => this.#refresh(this.#list.value));
  }

  /** @param {string} wanted */
  async #refresh(wanted) {
    const paths = (await this.#session.request({ verb: "listFiles" })).map(({ path }) => path);
    this.#list.replaceChildren(...paths.map((path) => new Option(path, path, false, path === wanted)));
    this.#list.hidden = paths.length === 0;
    if (paths.length > 0) return this.#show(this.#list.value);
    this.#showMessage(t("Your home folder is empty. Create a file here, or with a command in the terminal."));
  }

  /** @param {string} path */
  async #show(path) {
    try {
      const read = await this.#session.request({ verb: "readFile", path });
      const text = this.#drafts.get(path) ?? read;
      const isShown = this.#open?.path === path && this.#open.editor.state.doc.toString() === text;
      if (isShown || path !== this.#list.value) return;
      const onChange = (/** @type {string} */ text) => this.#drafts.set(path, { text });
      const editor = createEditor({ file: path, text, onChange, onSave: () => this.#drafts.write() });
      const hadFocus = this.#open?.editor.hasFocus;
      this.#replace(editor.dom, { path, editor });
      if (hadFocus) editor.focus();
    } catch (error) {
      this.#showMessage(messageOf(error));
    }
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
  }

  #askForName() {
    const name = element("input", {
      required: "",
      placeholder: "pod.yaml",
      autocapitalize: "off",
      spellcheck: "false",
    });
    const form = element(
      "form",
      { method: "dialog" },
      element("label", {}, t("File name"), name),
      element("button", { class: "button primary" }, t("Create")),
    );
    form.addEventListener("submit", () => this.#notices.attempt(() => this.#create(name.value.trim())));
    openDialog(t("New file"), form);
  }

  /** Creates a file, or opens it if it exists. @param {string} name */
  async #create(name) {
    const path = name.replace(/^[~.]\//, "");
    if (/(^|\/)(\.|\/|$)/.test(path)) {
      throw new Error(t("Use a name in the home folder, such as `pod.yaml`."));
    }
    const files = await this.#session.request({ verb: "listFiles" });
    if (!files.some((file) => file.path === path)) await this.#session.request({ verb: "writeFile", path, text: "" });
    await this.#refresh(path);
    this.focus();
  }
}
