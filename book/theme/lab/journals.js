// The journals that release 0.1.0 has stored in the browser. `storage.js` replaces them with lines when it reads their lab.
//
//   [KEY, "text"]      the journal
//   [KEY, "receipt"]   `sending` is an earlier journal, which a class server has acknowledged only if it equals `sent`
//   ["merged", KEY]    the journal again, if release 0.2.0 or 0.3.0 has added it to the lines

import { keysIn, resultOf } from "./database.js";

/** Begins the name of a line that holds an unreadable journal. */
export const UNREADABLE_PREFIX = "journal/";

/**
 * Returns the unreadable journals that a lab no longer reports. They have the revision 0, which `textOf` skips.
 * @param {Pick<import("./storage.js").StoredWork, "lines">} work
 */
export function journalsSetAside({ lines }) {
  return [...lines.values()].filter(({ revision }) => revision === 0).map(({ line }) => line);
}

/** Returns the keys that may have a journal. @param {IDBObjectStore} store @param {string} prefix */
export async function keysOfJournals(store, prefix) {
  const keys = await keysIn(store, IDBKeyRange.bound([prefix], [`${prefix}\uffff`]));
  return keys.map(([key]) => key);
}

/** Returns the journals that the lines lack. @param {IDBObjectStore} store @param {string} key @returns {Promise<string[]>} */
export async function journalsIn(store, key) {
  const journal = await resultOf(store.get([key, "text"]));
  const merged = await resultOf(store.get(["merged", key]));
  const { sending, sent } = (await resultOf(store.get([key, "receipt"]))) ?? {};
  return [sending === sent ? "" : sending, journal === merged ? "" : journal].filter(Boolean);
}

/** @param {IDBObjectStore} store @param {string} key */
export function deleteJournals(store, key) {
  store.delete([key, "text"]);
  store.delete([key, "receipt"]);
  store.delete(["merged", key]);
}

/**
 * Returns the changes that add the journals of each lab to its stored lines. Rejects if the engine cannot be started.
 * @param {{ stored: string, journals: string[] }[]} labs
 */
export async function convertJournals(labs) {
  const { askEngine } = await import("./ask-engine.js");
  // Ask about each journal alone, so that an unreadable one does not cost the other.
  const answers = await askEngine(
    labs.flatMap(({ stored, journals }) =>
      journals.map((journal) => ({ copies: [journal], action: { verb: "merge", stored } })),
    ),
  );
  return labs.map(({ journals }) => {
    /** @type {import("./storage.js").Saved} */
    const saved = { changes: {} };
    for (const [index, answer] of answers.splice(0, journals.length).entries()) {
      if ("done" in answer) {
        Object.assign(saved.changes, answer.done.changes);
        saved.summary = answer.done.summary;
      } else {
        // Keep an unreadable journal unchanged as a line, because a lab reports damaged lines and offers to export them.
        saved.changes[UNREADABLE_PREFIX + index] = journals[index];
      }
    }
    return saved;
  });
}
