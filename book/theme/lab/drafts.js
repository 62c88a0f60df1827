// Text that the reader has typed into an editor, until it is in the lab's home folder. Drafts survive a reload, and are
// written as soon as the lab runs again.

import { t } from "../book/messages.js";
import { store, stored } from "../book/page.js";
import { keyOf } from "./storage.js";

/** @import { Notices } from "./notices.js" */
/** @import { ProgramLoad } from "./protocol" */
/** @import { Session } from "./session.js" */

const DELAY_MS = 400;

/**
 * A held draft is written only if its editor is interrupted. It is then a rescued one. A draft that waits is
 * written only by a call of `write`.
 * @typedef {{ text: string, isHeld?: boolean, isRescued?: boolean, waits?: boolean }} Draft
 */

export class Drafts {
  /** Called when a draft has been changed or written. */
  onChange = () => {};
  /** Called just before a draft is written. @type {(path: string) => void} */
  onWrite = () => {};
  /** Called when a draft is in its file. @type {(path: string, program: ProgramLoad | null) => void} */
  onSave = () => {};
  #session;
  #notices;
  #key;
  /** @type {Map<string, Draft>} */
  #drafts;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /** @param {Session} session @param {Notices} notices */
  constructor(session, notices) {
    this.#session = session;
    this.#notices = notices;
    this.#key = `${keyOf(session.workName)}:drafts`;
    this.#drafts = new Map(JSON.parse(stored(this.#key) ?? "[]"));
    session.on("started", () => {
      for (const path of this.#drafts.keys()) this.release(path);
      this.write();
    });
    addEventListener("pagehide", () => this.#drafts.size > 0 && this.#store());
  }

  /** @param {string} path */
  get(path) {
    return this.#drafts.get(path)?.text;
  }

  /** @param {string} path @param {Draft} draft */
  set(path, draft) {
    this.#drafts.set(path, draft);
    this.onChange();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => (draft.waits ? this.#store() : this.write()), DELAY_MS);
  }

  /** @param {string} path */
  delete(path) {
    this.#drafts.delete(path);
    this.#store();
    this.onChange();
  }

  /** Schedules a held draft for writing. @param {string} path */
  release(path) {
    const draft = this.#drafts.get(path);
    if (draft?.isHeld) this.set(path, { text: draft.text, isRescued: true });
  }

  async write() {
    clearTimeout(this.#timer);
    this.#store();
    for (const [path, draft] of [...this.#drafts].filter(([, { isHeld }]) => !isHeld)) {
      await this.#notices.attempt(async () => {
        this.onWrite(path);
        const program = await this.#session.request({ verb: "writeFile", path, text: draft.text });
        this.onSave(path, program);
        if (this.#drafts.get(path) !== draft) return;
        this.delete(path);
        if (draft.isRescued) this.#reportRescue(path);
      });
    }
  }

  /** @param {string} path */
  #reportRescue(path) {
    const text = t("The editor was interrupted. Your text is in `~/{path}`.", { path });
    this.#notices.show(text, { kind: "warning" });
  }

  #store() {
    store(this.#key, this.#drafts.size > 0 ? JSON.stringify([...this.#drafts]) : null);
  }
}
