// Reads the work in a browser's storage, and writes it as release 0.1.0 does.

import assert from "node:assert/strict";
import { TIMEOUT_MS } from "./browser.js";

/** @import { Page } from "playwright-core" */

/** Returns the lines of each lab. @param {Page} page @returns {Promise<string[]>} */
export function storedWork(page) {
  return page.evaluate(async () => {
    const url = new URL(`${document.documentElement.dataset.book}../assets/lab/storage.js`, location.href);
    /** @type {typeof import("../../book/theme/lab/storage.js")} */
    const { keyOf, listWork, readWork, textOf } = await import(url.href);
    const labs = [...(await listWork()).keys()].sort();
    const works = await Promise.all(labs.map((lab) => readWork(keyOf(lab))));
    return works.map((work) => textOf(work));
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

/**
 * Stores a journal. `sending` is an earlier one that the class server has not acknowledged.
 * @param {Page} page @param {string} lab @param {string} journal @param {{ path?: string, sending?: string }} [options]
 */
export function storeAsReleased(page, lab, journal, { path = "/course/", sending = "" } = {}) {
  /** @param {string[]} values */
  const write = ([key, journal, sending]) =>
    new Promise((resolve) => {
      const opening = indexedDB.open("labkit", 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("work");
      opening.onsuccess = () => {
        const transaction = opening.result.transaction("work", "readwrite");
        opening.result.close();
        transaction.objectStore("work").put(Math.random(), [key, "owner"]);
        transaction.objectStore("work").put(journal, [key, "text"]);
        if (sending) transaction.objectStore("work").put({ sending }, [key, "receipt"]);
        transaction.oncomplete = () => resolve(undefined);
      };
    });
  return page.evaluate(write, [`labkit:${path}${lab}`, journal, sending]);
}
