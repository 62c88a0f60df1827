// Reads the work in a browser's storage, and writes it as release 0.1.0 does.

import assert from "node:assert/strict";
import { TIMEOUT_MS } from "./browser.js";

/** @import { Page } from "playwright-core" */

/** Returns the lines of all labs, and their released journals. @param {Page} page @returns {Promise<string[]>} */
export function storedWork(page) {
  return page.evaluate(async () => {
    const url = new URL(`${document.documentElement.dataset.book}../assets/lab/storage.js`, location.href);
    /** @type {typeof import("../../book/theme/lab/storage.js")} */
    const { copiesOf, keyOf, listWork, readWork } = await import(url.href);
    const labs = [...(await listWork()).keys()].sort();
    const works = await Promise.all(labs.map((lab) => readWork(keyOf(lab))));
    return works.flatMap(copiesOf);
  });
}

/** @param {Page} page @param {RegExp} pattern */
export async function waitUntilStored(page, pattern) {
  const end = Date.now() + TIMEOUT_MS;
  while (!pattern.test((await storedWork(page)).join())) {
    assert.ok(Date.now() < end, `${pattern} is not stored`);
    await page.waitForTimeout(100);
  }
}

/** Takes a lab over, and replaces its journal. @param {Page} page @param {string} lab @param {string} journal */
export function storeAsReleased(page, lab, journal) {
  /** @param {string[]} values */
  const write = ([key, journal]) =>
    new Promise((resolve) => {
      const opening = indexedDB.open("labkit", 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("work");
      opening.onsuccess = () => {
        const transaction = opening.result.transaction("work", "readwrite");
        opening.result.close();
        transaction.objectStore("work").put(Math.random(), [key, "owner"]);
        transaction.objectStore("work").put(journal, [key, "text"]);
        transaction.oncomplete = () => resolve(new BroadcastChannel(key).postMessage("taken"));
      };
    });
  return page.evaluate(write, [`labkit:/course/${lab}`, journal]);
}
