// The records of work in IndexedDB. Only the engine reads the lines, because JavaScript would round their numbers.
//
//   ["line", KEY, NAME]   one record of the work, with the revision at which it was saved
//   ["head", KEY]         the latest revision, the engine's summary, and the ID of this copy
//   [KEY, "owner"]        the tab that started the lab last

import { storagePath } from "../book/membership.js";
import { isCopy } from "../book/page.js";
import { dropCheckpoints } from "../engine/checkpoints.js";
import { below, keysIn, resultOf, transact, transactWithRoom } from "./database.js";
import { convertJournals, deleteJournals, journalsIn, keysOfJournals } from "./journals.js";

/**
 * @typedef {object} Head
 * @property {number} revision Grows with every save. It is 0 if there are no lines.
 * @property {import("./protocol").WorkSummary} [summary]
 * @property {string} [computer]
 *
 * @typedef {{ line: string, revision: number }} StoredLine
 * @typedef {Head & { lines: Map<string, StoredLine> }} StoredWork
 * @typedef {{ changes: Record<string, string | null>, summary?: import("./protocol").WorkSummary | null }} Saved
 */

/**
 * Returns a key for a lab, or for the playground. Several books can share an origin. A copy finds nothing under its keys.
 * @param {string | null} lab
 */
export const keyOf = (lab) => `${isCopy ? "labkit-copy" : "labkit"}:${storagePath}${lab ?? ""}`;

/** @param {IDBObjectStore} store @param {string} key @returns {Promise<Head>} */
async function headIn(store, key) {
  return { revision: 0, ...(await resultOf(store.get(["head", key]))) };
}

/** @param {IDBObjectStore} store @param {string} key @returns {Promise<StoredWork>} */
async function workIn(store, key) {
  const keys = await keysIn(store, below("line", key));
  const values = await resultOf(store.getAll(below("line", key)));
  const lines = new Map(keys.map(([, , name], index) => [name, values[index]]));
  return { ...(await headIn(store, key)), lines };
}

/** @param {Head} head */
export const hasWork = ({ revision }) => revision > 0;

/** Whether the browser has work under a key. This needs no engine. @param {string} key */
export function isStored(key) {
  return transact(async (store) => {
    return hasWork(await headIn(store, key)) || (await journalsIn(store, key)).length > 0;
  }, "readonly");
}

/** Returns the labs that have work, without reading their lines. The name of the playground is empty. */
export async function listWork(prefix = keyOf(null)) {
  /** @type {Map<string, Head>} */
  const labs = new Map();
  /** @type {string[]} */
  const unconverted = [];
  await transact(async (store) => {
    const withLines = await keysIn(store, IDBKeyRange.bound(["head", prefix], ["head", `${prefix}\uffff`]));
    for (const key of new Set([...withLines.map(([, key]) => key), ...(await keysOfJournals(store, prefix))])) {
      const lab = key.slice(prefix.length);
      // A book in a folder of this one has the same prefix.
      if (lab.includes("/")) continue;
      const head = await headIn(store, key);
      if (hasWork(head)) labs.set(lab, head);
      if ((await journalsIn(store, key)).length > 0) unconverted.push(key);
    }
  }, "readonly");
  // Without the engine, list such work as just changed, because leaving a class deletes all work that is not waiting.
  const heads = await readAll(unconverted).catch(() => unconverted.map(() => ({ revision: Date.now() })));
  for (const [index, key] of unconverted.entries()) labs.set(key.slice(prefix.length), heads[index]);
  return labs;
}

/** Reads the work of a lab without taking the lab over. @param {string} key */
export const readWork = async (key) => (await readAll([key]))[0];

/** Reads the work of several labs, and converts their journals with one engine. @param {string[]} keys */
async function readAll(keys) {
  const labs = [];
  for (const key of keys) {
    /** @param {IDBObjectStore} store */
    const read = async (store) => ({ key, work: await workIn(store, key), journals: await journalsIn(store, key) });
    labs.push(await transact(read, "readonly"));
  }
  const unconverted = labs.filter(({ journals }) => journals.length > 0);
  if (unconverted.length > 0) {
    const results = await convertJournals(
      unconverted.map(({ work, journals }) => ({ stored: textOf(work), journals })),
    );
    for (const [index, { key, work }] of unconverted.entries()) {
      applyChanges(work, results[index]);
      const replace = transactWithRoom(async (store) => {
        // Another reader may have converted the journals in the meantime, and continued the work.
        if ((await journalsIn(store, key)).length === 0) return;
        putLines(store, key, work, Object.keys(results[index].changes));
        deleteJournals(store, key);
      });
      // If the storage is full, the journals stay, and the next read converts them again.
      await replace.catch(() => {});
    }
  }
  return labs.map(({ work }) => work);
}

/** Applies the engine's changes to work in memory. @param {StoredWork} work @param {Saved} saved */
export function applyChanges(work, { changes, summary }) {
  // A revision that was sent to a class server but never stored must not be used again after a reload.
  work.revision = Math.max(work.revision + 1, Date.now());
  work.summary = summary ?? work.summary;
  for (const [name, line] of Object.entries(changes)) {
    if (line === null) work.lines.delete(name);
    else work.lines.set(name, { line, revision: work.revision });
  }
}

/** Returns the lines that were saved after a revision, each after those that it refers to. @param {Pick<StoredWork, "lines">} work */
export function textOf({ lines }, since = 0) {
  const newer = [...lines].filter(([, { revision }]) => revision > since);
  newer.sort(([one], [other]) => (one < other ? -1 : 1));
  return newer.map(([, { line }]) => `${line}\n`).join("");
}

/** @param {string} key @param {number} tab */
export async function writeOwner(key, tab) {
  await transactWithRoom((store) => store.put(tab, [key, "owner"]));
}

/**
 * Stores changes in one transaction. Returns false if another tab owns the lab. Lines are then only added, so that a tab
 * that wakes up late neither overwrites newer work nor loses its own commands.
 * @param {string} key
 * @param {number | undefined} tab Without one, the owner is not checked.
 * @param {{ work: StoredWork, names: Set<string> }} changes `names` are the lines that have changed.
 */
export function writeChanges(key, tab, { work, names }) {
  return transactWithRoom(async (store) => {
    const owner = await resultOf(store.get([key, "owner"]));
    const isOwner = tab === undefined || (owner ?? tab) === tab;
    if (!isOwner) {
      for (const name of names) {
        const line = work.lines.get(name);
        const exists = (await resultOf(store.count(["line", key, name]))) > 0;
        if (line && !exists) store.put(line, ["line", key, name]);
      }
      return false;
    }
    // The reader may have cleared the site's data. Changes are useless without the lines that they continue.
    const isEmpty = (await resultOf(store.count(["head", key]))) === 0;
    putLines(store, key, work, isEmpty ? work.lines.keys() : names);
    return true;
  });
}

/** @param {IDBObjectStore} store @param {string} key @param {StoredWork} work @param {Iterable<string>} names */
function putLines(store, key, work, names) {
  for (const name of names) {
    const line = work.lines.get(name);
    if (line) store.put(line, ["line", key, name]);
    else store.delete(["line", key, name]);
  }
  store.put({ revision: work.revision, summary: work.summary, computer: work.computer }, ["head", key]);
}

/** Deletes everything about a lab, including the receipt of class/outbox.js. @param {string} key */
export async function deleteWork(key) {
  await transact((store) => {
    store.delete(below(key));
    for (const kind of ["line", "head", "receipt"]) store.delete(below(kind, key));
    deleteJournals(store, key);
  });
  await dropCheckpoints();
}
