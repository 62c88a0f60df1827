// The records of work in IndexedDB. Only the engine reads the lines, because JavaScript would round their numbers.
//
//   ["line", KEY, NAME]   one record of the work, with the revision at which it was saved
//   ["head", KEY]         the latest revision, the engine's summary, and the ID of this copy
//   [KEY, "owner"]        the tab that started the lab last
//   [KEY, "text"]         the journal of release 0.1.0, which a tab of that release may still replace
//   ["merged", KEY]       that journal, as it was when it was last merged into the lines
//
// A tab of release 0.1.0 overwrites and deletes records that begin with KEY, so the work is not stored under those.

import { storagePath } from "../book/membership.js";
import { isCopy } from "../book/page.js";
import { dropCheckpoints } from "../engine/checkpoints.js";
import { below, keysIn, resultOf, transact, transactWithRoom } from "./database.js";

/**
 * @typedef {object} Head
 * @property {number} revision Grows with every save. It is 0 if there are no lines.
 * @property {import("./protocol").WorkSummary} [summary]
 * @property {string} [computer]
 * @property {string} [released] A journal of release 0.1.0 that the lines do not contain yet.
 *
 * @typedef {{ line: string, revision: number }} StoredLine
 * @typedef {Head & { lines: Map<string, StoredLine> }} StoredWork
 */

/**
 * Returns a key for a lab, or for the playground. Several books can share an origin. A copy finds nothing under its keys.
 * @param {string | null} lab
 */
export const keyOf = (lab) => `${isCopy ? "labkit-copy" : "labkit"}:${storagePath}${lab ?? ""}`;

/** @param {IDBObjectStore} store @param {string} key @returns {Promise<Head>} */
async function headIn(store, key) {
  const head = await resultOf(store.get(["head", key]));
  const journal = await resultOf(store.get([key, "text"]));
  const isMerged = !journal || journal === (await resultOf(store.get(["merged", key])));
  return { revision: 0, ...head, released: isMerged ? undefined : journal };
}

/** @param {Head} head */
export const hasWork = ({ revision, released }) => revision > 0 || released !== undefined;

/** @param {string} key */
export const readHead = (key) => transact((store) => headIn(store, key), "readonly");

/** Returns the labs that have work, without reading their lines. The name of the playground is empty. */
export function listWork(prefix = keyOf(null)) {
  return transact(async (store) => {
    const end = `${prefix}\uffff`;
    const withLines = await keysIn(store, IDBKeyRange.bound(["head", prefix], ["head", end]));
    const released = await keysIn(store, IDBKeyRange.bound([prefix], [end]));
    /** @type {Map<string, Head>} */
    const labs = new Map();
    for (const key of new Set([...withLines.map(([, key]) => key), ...released.map(([key]) => key)])) {
      const lab = key.slice(prefix.length);
      // A book in a folder of this one has the same prefix.
      if (lab.includes("/")) continue;
      const head = await headIn(store, key);
      if (hasWork(head)) labs.set(lab, head);
    }
    return labs;
  }, "readonly");
}

/** Reads the work of a lab without taking the lab over. @param {string} key @returns {Promise<StoredWork>} */
export function readWork(key) {
  return transact(async (store) => {
    const keys = await keysIn(store, below("line", key));
    const values = await resultOf(store.getAll(below("line", key)));
    const lines = new Map(keys.map(([, , name], index) => [name, values[index]]));
    return { ...(await headIn(store, key)), lines };
  }, "readonly");
}

/** Returns the lines that were saved after a revision, each after those that it refers to. @param {Pick<StoredWork, "lines">} work */
export function textOf({ lines }, since = 0) {
  const newer = [...lines].filter(([, { revision }]) => revision > since);
  newer.sort(([one], [other]) => (one < other ? -1 : 1));
  return newer.map(([, { line }]) => `${line}\n`).join("");
}

/** Returns the texts whose union is the work. @param {StoredWork} work */
export const copiesOf = (work) => [textOf(work), work.released ?? ""].filter(Boolean);

/** @param {string} key @param {number} tab */
export async function writeOwner(key, tab) {
  await transactWithRoom((store) => store.put(tab, [key, "owner"]));
}

/**
 * Stores changes in one transaction. Returns false if another tab owns the lab. Lines are then only added, so that a tab
 * that wakes up late neither overwrites newer work nor loses its own commands.
 * @param {string} key
 * @param {number | undefined} tab Without one, the owner is not checked.
 * @param {{ work: StoredWork, names: Set<string>, merged?: string }} changes `names` are the lines that have changed.
 */
export function writeChanges(key, tab, { work, names, merged }) {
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
    for (const name of isEmpty ? work.lines.keys() : names) {
      const line = work.lines.get(name);
      if (line) store.put(line, ["line", key, name]);
      else store.delete(["line", key, name]);
    }
    store.put({ revision: work.revision, summary: work.summary, computer: work.computer }, ["head", key]);
    if (merged) store.put(merged, ["merged", key]);
    return true;
  });
}

/** Deletes everything about a lab, including the receipt of class/outbox.js. @param {string} key */
export async function deleteWork(key) {
  await transact((store) => {
    store.delete(below(key));
    for (const kind of ["line", "head", "merged", "receipt"]) store.delete(below(kind, key));
  });
  await dropCheckpoints();
}
