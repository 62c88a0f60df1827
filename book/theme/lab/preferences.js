// The reader's choices about the workbench, such as its layout. They apply to all labs, and last as long as the browser's storage.

import { store, stored } from "../book/page.js";

const NAMES = /** @type {const} */ ([
  "width",
  "files-pane",
  "picture-pane",
  "second-size",
  "console-size",
  "side",
  "side-height",
  "picture-width",
  "editor-width",
  "trial-width",
  "vi-keys",
]);

/** @typedef {(typeof NAMES)[number]} Preference */

/** @param {Preference} name */
const keyOf = (name) => `labkit-workbench-${name}`;

const values = new Map(NAMES.map((name) => [name, stored(keyOf(name))]));
// Released versions store their default width although the reader has not chosen it. A chosen width has a decimal point.
if (values.get("width") === "54") values.set("width", null);

/** @type {(() => void)[]} */
const followers = [];

/** Returns `null` if the reader has not chosen. @param {Preference} name */
export const preference = (name) => values.get(name) ?? null;

/** @param {Preference} name @param {string | null} value */
export function prefer(name, value) {
  values.set(name, value);
  store(keyOf(name), value);
  for (const apply of followers) apply();
}

export function resetPreferences() {
  for (const name of NAMES) prefer(name, null);
}

/** Calls a function now, and after each change of a preference. @param {() => void} apply */
export function followPreferences(apply) {
  followers.push(apply);
  apply();
}
