// Remembers the ids of the sources that have hung or crashed a lab. The lab refuses to load them, also in a replay.

import { store, stored } from "../book/page.js";
import { keyOf } from "./storage.js";

export class ForbiddenSources {
  #key;
  /** These also hold if the browser does not store them. @type {string[]} */
  #ofThisTab = [];

  /** @param {string | null} lab */
  constructor(lab) {
    this.#key = `${keyOf(lab)}:forbidden`;
  }

  list() {
    return [...new Set([...(stored(this.#key)?.split(" ") ?? []), ...this.#ofThisTab])];
  }

  /** Returns false if the id was forbidden already. @param {string} id */
  add(id) {
    if (this.list().includes(id)) return false;
    this.#ofThisTab.push(id);
    store(this.#key, this.list().join(" "));
    return true;
  }
}
