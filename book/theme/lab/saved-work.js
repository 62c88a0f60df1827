// The work of one lab in this tab, and its way into the storage. The tab that started the lab last owns the work.
// Changes that the browser refuses stay in memory, and are written as soon as it accepts them.

import { t } from "../book/messages.js";
import { mergeCopies } from "./ask-engine.js";
import { journalsSetAside, UNREADABLE_PREFIX } from "./journals.js";
import { applyChanges, keyOf, readWork, textOf, writeChanges, writeOwner } from "./storage.js";

/** @import { WorkSummary } from "./protocol" */

/**
 * @typedef {object} Listener
 * @property {() => void} onTaken
 * @property {() => void} onSaved
 * @property {(error: unknown) => void} onFailed
 * @property {import("./connection").Listener["onProgress"]} [onProgress] The engine is being downloaded for a merge.
 */

const RETRY_MS = 5000;

export const drawComputerId = () => crypto.getRandomValues(new BigUint64Array(1))[0].toString(16).padStart(16, "0");

export class SavedWork {
  /**
   * Tells this copy of the work from all others, so that a merge keeps both versions of a file. One browser can have made
   * several: as a guest and in a class, or before and after it lost its storage.
   */
  computer = drawComputerId();
  /** @type {import("./storage.js").StoredWork["lines"]} */
  lines = new Map();
  revision = 0;
  /** @type {WorkSummary | undefined} */
  summary;
  /** Whether a part of the work exists only in this tab. */
  isUnsaved = false;
  #key;
  /** Set once the storage has recorded this tab as the owner. @type {number | undefined} */
  #tab;
  /** The names of the lines that differ from the storage. @type {Set<string>} */
  #changed = new Set();
  /** The revision that the storage is known to have. */
  #storedRevision = 0;
  #writing = Promise.resolve();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #retry;
  #channel;
  #listener;

  /** @param {string | null} lab @param {Listener} listener */
  constructor(lab, listener) {
    this.#key = keyOf(lab);
    this.#listener = listener;
    this.#channel = new BroadcastChannel(this.#key);
    this.#channel.onmessage = () => listener.onTaken();
  }

  /** Takes the lab over from other tabs, and reads its work. Rejects if the engine cannot merge what it finds. */
  async claim() {
    await this.#writing;
    clearTimeout(this.#retry);
    try {
      this.#tab = Math.random();
      await writeOwner(this.#key, this.#tab);
    } catch (error) {
      this.#tab = undefined;
      this.#listener.onFailed(error);
    }
    this.#channel.postMessage("taken");
    // Reading succeeds even if the storage is full.
    const stored = await readWork(this.#key).catch((error) => {
      // A lab must not start from the beginning beside work that the storage may have.
      if (this.#tab !== undefined) throw error;
      this.#listener.onFailed(error);
    });
    if (!stored) return;
    const unsaved = this.isUnsaved ? await mergeCopies(textOf(stored), [textOf(this)]) : undefined;
    this.lines = stored.lines;
    this.revision = this.#storedRevision = stored.revision;
    this.summary = stored.summary;
    this.computer = stored.computer ?? this.computer;
    this.#changed.clear();
    if (unsaved) await this.save(unsaved);
  }

  /**
   * Adds other copies of the work. The lab must not be running. Returns whether that has changed anything.
   * @param {string[]} copies
   */
  async merge(copies) {
    const merged = await mergeCopies(textOf(this), copies, this.#listener.onProgress);
    await this.save(merged);
    return Object.keys(merged.changes).length > 0;
  }

  /** Applies the engine's changes, and waits until they are stored or refused. @param {import("./storage.js").Saved} saved */
  save(saved) {
    applyChanges(this, saved);
    for (const name of Object.keys(saved.changes)) this.#changed.add(name);
    return this.#flush();
  }

  /** Stops reporting and sending unreadable journals. They stay in the storage, but `textOf` skips the revision 0. */
  setJournalsAside() {
    const journals = [...this.lines].filter(
      ([name, { revision }]) => name.startsWith(UNREADABLE_PREFIX) && revision > 0,
    );
    for (const [name, { line }] of journals) {
      this.lines.set(name, { line, revision: 0 });
      this.#changed.add(name);
    }
    if (journals.length > 0) this.save({ changes: {} });
  }

  /** Adds the journals that another browser has set aside. Returns whether one is new. @param {string[]} journals */
  async addJournalsSetAside(journals) {
    const own = journalsSetAside(this);
    const added = journals.filter((journal) => !own.includes(journal));
    if (added.length === 0) return false;
    for (const line of added) {
      // Draw the name, because the journals of every browser are numbered from 0.
      const name = UNREADABLE_PREFIX + crypto.getRandomValues(new Uint32Array(1))[0];
      this.lines.set(name, { line, revision: 0 });
      this.#changed.add(name);
    }
    await this.save({ changes: {} });
    return true;
  }

  /** Stops listening to other tabs, and gives up the changes that are not stored. */
  close() {
    clearTimeout(this.#retry);
    this.#channel.close();
  }

  #flush() {
    this.#writing = this.#writing.then(() => this.#write());
    return this.#writing;
  }

  async #write() {
    if (this.revision === this.#storedRevision) return;
    clearTimeout(this.#retry);
    const { revision, summary, computer } = this;
    const work = { revision, summary, computer, lines: new Map(this.lines) };
    const names = this.#changed;
    this.#changed = new Set();
    try {
      const isOwner = await writeChanges(this.#key, this.#tab, { work, names });
      if (!isOwner) return this.#listener.onTaken();
      this.#storedRevision = work.revision;
      this.isUnsaved = false;
      this.#listener.onSaved();
    } catch (error) {
      for (const name of names) this.#changed.add(name);
      this.isUnsaved = true;
      this.#retry = setTimeout(() => this.#flush(), RETRY_MS);
      this.#listener.onFailed(error);
    }
  }
}

/**
 * Adds copies to the stored work of a lab, and stops that lab in other tabs. Returns whether that has changed anything.
 * @param {string} lab @param {string[]} copies @param {string[]} [damagedJournals] These are stored, but never read.
 */
export async function mergeWork(lab, copies, damagedJournals = []) {
  let problem = "";
  const work = new SavedWork(lab, {
    onSaved() {},
    onTaken() {
      problem = t("Another tab has changed this work in the meantime. Try again.");
    },
    onFailed() {
      problem = t("The browser's storage is full or blocked.");
    },
  });
  try {
    await work.claim();
    if (problem) throw new Error(problem);
    const hasNewWork = copies.length > 0 && (await work.merge(copies));
    const hasNewJournals = await work.addJournalsSetAside(damagedJournals);
    if (problem) throw new Error(problem);
    return hasNewWork || hasNewJournals;
  } finally {
    work.close();
  }
}
