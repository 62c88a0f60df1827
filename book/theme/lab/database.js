// Transactions on the browser's database of work. The keys of its records are arrays of strings.

import { dropCheckpoints } from "../engine/checkpoints.js";

const STORE = "work";

/** Selects the records whose keys begin with these parts. An array sorts after every string. @param {string[]} parts */
export const below = (...parts) => IDBKeyRange.bound(parts, [...parts, []]);

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
export function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/**
 * Runs a transaction, and waits until it is committed. `use` may wait only for requests of that transaction.
 * @template T @param {(store: IDBObjectStore) => T} use @param {IDBTransactionMode} [mode]
 * @returns {Promise<Awaited<T>>}
 */
export async function transact(use, mode = "readwrite") {
  const opening = indexedDB.open("labkit", 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
  const database = await resultOf(opening);
  const transaction = database.transaction(STORE, mode);
  database.close();
  const committed = new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
  });
  const [result] = await Promise.all([use(transaction.objectStore(STORE)), committed]);
  return result;
}

/**
 * Like `transact`, but makes room and tries again if that fails. Checkpoints are only a cache.
 * @template T @param {(store: IDBObjectStore) => T} use
 */
export async function transactWithRoom(use) {
  try {
    return await transact(use);
  } catch {
    await dropCheckpoints();
    return transact(use);
  }
}

/** @param {IDBObjectStore} store @param {IDBKeyRange} range */
export const keysIn = async (store, range) => /** @type {string[][]} */ (await resultOf(store.getAllKeys(range)));
