// The random ID by which the work tells this browser from the student's other computers.

import { store, stored } from "../book/page.js";

const KEY = "labkit-computer";

/** The ID also holds for this page if the browser does not store it. */
const drawn = crypto.getRandomValues(new BigUint64Array(1))[0].toString(16).padStart(16, "0");

export function computerId() {
  const id = stored(KEY)?.match(/^[0-9a-f]{16}$/)?.[0] ?? drawn;
  store(KEY, id);
  return id;
}
