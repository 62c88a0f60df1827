// Creates, uploads, downloads, renames and deletes the files of the home folder. The bytes of a file are never converted.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { chooseFiles, download, openDialog, prose } from "./controls.js";

/** @import { Drafts } from "./drafts.js" */
/** @import { Notices } from "./notices.js" */
/** @import { Session } from "./session.js" */

/** The lab has the same limit, in engine/kit/live/src/lab/files.rs. */
export const UPLOAD_MIB_MAX = 1;

export class FileActions {
  #session;
  #notices;
  #drafts;
  #show;

  /** @param {Session} session @param {Notices} notices @param {Drafts} drafts @param {(path?: string) => Promise<void>} show */
  constructor(session, notices, drafts, show) {
    this.#session = session;
    this.#notices = notices;
    this.#drafts = drafts;
    this.#show = show;
  }

  /** Creates a file, or opens it if it exists. */
  async create() {
    const path = await askForPath(t("New file"), t("Create"), "");
    if (!path) return;
    if (!(await this.#exists(path))) await this.#session.request({ verb: "writeFile", path, text: "" });
    await this.#show(path);
  }

  chooseUploads() {
    chooseFiles({ multiple: "" }, (files) => this.#notices.attempt(() => this.upload(files)));
  }

  /** A file that cannot be uploaded does not stop the others. @param {File[]} files */
  async upload(files) {
    /** @type {string[]} */
    const problems = [];
    const uploaded = [];
    for (const file of files) {
      const path = await this.#uploadOne(file).catch((error) => void problems.push(error.message));
      if (path) uploaded.push(path);
    }
    const names = uploaded.map((path) => `\`${path}\``).join(", ");
    if (names) this.#notices.show(t("Uploaded to your home folder: {names}", { names }));
    if (problems.length > 0) this.#notices.show(problems.join("\n"), { kind: "failed" });
    await this.#show(uploaded.at(-1));
  }

  /** @param {string} path */
  async download(path) {
    await this.#drafts.write();
    const binary = atob(await this.#session.request({ verb: "downloadFile", path }));
    const bytes = new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
    download(path.slice(path.lastIndexOf("/") + 1), bytes);
  }

  /** @param {string} path */
  async rename(path) {
    const to = await askForPath(t("Rename the file"), t("Rename"), path);
    if (!to || to === path) return;
    await this.#drafts.write();
    await this.#session.request({ verb: "renameFile", path, to });
    await this.#show(to);
  }

  /** @param {string} path */
  async delete(path) {
    const question = t("Delete `{path}`? This cannot be undone.", { path });
    if (!(await confirm(t("Delete the file"), question, t("Delete")))) return;
    this.#drafts.delete(path);
    await this.#session.request({ verb: "deleteFile", path });
    await this.#show();
  }

  /** Returns the file's path, unless the reader keeps an existing file. @param {File} file */
  async #uploadOne(file) {
    // macOS splits the syllables of a Korean name into letters, which a typed name would not match.
    const path = pathOf(file.name.normalize());
    if (file.size > UPLOAD_MIB_MAX * 2 ** 20) {
      throw new Error(t("{name} exceeds the limit of {limit} MiB per file", { name: path, limit: UPLOAD_MIB_MAX }));
    }
    const buffer = await file.arrayBuffer().catch(() => {
      throw new Error(t("The browser cannot read `{path}`. If it is a folder, upload the files in it.", { path }));
    });
    const question = t("`{path}` already exists. Overwrite it?", { path });
    if ((await this.#exists(path)) && !(await confirm(t("Overwrite the file"), question, t("Overwrite"))))
      return undefined;
    this.#drafts.delete(path);
    const base64 = btoa(Array.from(new Uint8Array(buffer), (byte) => String.fromCharCode(byte)).join(""));
    const program = await this.#session.request({ verb: "uploadFile", path, base64 });
    this.#drafts.onSave(path, program);
    return path;
  }

  /** @param {string} path */
  async #exists(path) {
    return (await this.#session.request({ verb: "listFiles" })).some((file) => file.path === path);
  }
}

/** Returns the path below the home folder. The list of files would not show other ones. @param {string} name */
function pathOf(name) {
  const path = name.replace(/^[~.]\//, "");
  if (!/(^|\/)(\.|\/|$)/.test(path)) return path;
  throw new Error(t("Cannot use `{name}`. Use a name in the home folder that does not begin with a dot.", { name }));
}

/** Resolves to whether the reader has submitted the form. @param {string} title @param {string} action @param {HTMLElement} content */
function ask(title, action, content) {
  const submit = element("button", { class: "button primary", value: "yes" }, action);
  const dialog = openDialog(title, element("form", { method: "dialog" }, content, submit));
  return new Promise((resolve) => dialog.addEventListener("close", () => resolve(dialog.returnValue === "yes")));
}

/** @param {string} title @param {string} question @param {string} action */
const confirm = (title, question, action) => ask(title, action, element("p", {}, ...prose(question)));

/** @param {string} title @param {string} action @param {string} value */
async function askForPath(title, action, value) {
  const attributes = { required: "", placeholder: "pod.yaml", autocapitalize: "off", spellcheck: "false" };
  const name = element("input", { ...attributes, value });
  const answer = ask(title, action, element("label", {}, t("File name"), name));
  name.setSelectionRange(value.lastIndexOf("/") + 1, value.replace(/\.[^./]*$/, "").length);
  return (await answer) ? pathOf(name.value.trim()) : undefined;
}
