// Stores one checkpoint per origin, for a reload. It has its own database, so that a write of work never waits for it.

const DATABASE = "labkit-checkpoint";
const STORE = "checkpoint";
const KEY = "latest";

/** A checkpoint is stored only if this much of the browser's quota stays free for work. */
const RESERVE_BYTES = 256 * 1024 * 1024;

/** A frozen page can hold the database for any length of time. */
export const WAIT_MS_MAX = 3000;

/** No write is queued behind an unfinished one, because each holds its image in memory. */
let isWriting = false;

/**
 * @typedef {object} StoredCheckpoint
 * @property {string} owner Identifies the module, the lab's files and the work.
 * @property {Blob} image
 * @property {number} checksum
 */

/**
 * @typedef {object} CheckpointStore No function rejects, or takes longer than `WAIT_MS_MAX`.
 * @property {() => Promise<StoredCheckpoint | undefined>} read
 * @property {(checkpoint: StoredCheckpoint) => Promise<"stored" | "full" | "forbidden" | "busy">} write
 * @property {() => Promise<void>} drop
 */

/** @type {CheckpointStore} */
export const browserStore = { read, write, drop: dropCheckpoints };

/**
 * Returns the result of a promise, or `undefined` if it takes too long.
 * @template T @param {Promise<T>} promise @returns {Promise<T | undefined>}
 */
export function unlessLate(promise) {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), WAIT_MS_MAX);
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Removes the stored checkpoint: to make room for work, or together with a student's work. */
export async function dropCheckpoints() {
  // Unlike a transaction, this also works if the storage is full. A browser that forbids it has stored nothing.
  const deleted = new Promise((resolve, reject) => {
    const deleting = indexedDB.deleteDatabase(DATABASE);
    deleting.onsuccess = resolve;
    deleting.onerror = reject;
  });
  await unlessLate(deleted).catch(() => {});
}

/** @type {CheckpointStore["read"]} */
function read() {
  // The page itself reports a storage that cannot be used.
  return unlessLate(transact("readonly", (store) => store.get(KEY))).catch(() => undefined);
}

/** @type {CheckpointStore["write"]} */
async function write(checkpoint) {
  if (isWriting) return "busy";
  isWriting = true;
  const written = put(checkpoint).finally(() => {
    isWriting = false;
  });
  return (await unlessLate(written)) ?? "busy";
}

/** @param {StoredCheckpoint} checkpoint */
async function put(checkpoint) {
  try {
    // Only a secure context has `storage`.
    const { quota = Infinity, usage = 0 } = (await navigator.storage?.estimate?.()) ?? {};
    if (usage + checkpoint.image.size + RESERVE_BYTES > quota) throw new DOMException(DATABASE, "QuotaExceededError");
    await transact("readwrite", (store) => store.put(checkpoint, KEY));
    return "stored";
  } catch (error) {
    await dropCheckpoints();
    return error instanceof DOMException && error.name === "QuotaExceededError" ? "full" : "forbidden";
  }
}

/**
 * Returns the result of a request once its transaction is committed.
 * @param {IDBTransactionMode} mode @param {(store: IDBObjectStore) => IDBRequest} use
 */
async function transact(mode, use) {
  const opening = indexedDB.open(DATABASE, 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
  await new Promise((resolve, reject) => {
    opening.onsuccess = resolve;
    opening.onerror = () => reject(opening.error);
  });
  let transaction;
  try {
    transaction = opening.result.transaction(STORE, mode, { durability: "relaxed" });
  } finally {
    // An open connection would block the removal of the database, and every request after it.
    opening.result.close();
  }
  const request = use(transaction.objectStore(STORE));
  await new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
  });
  return request.result;
}
