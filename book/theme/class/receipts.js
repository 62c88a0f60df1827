// What the class server has acknowledged. Receipts are stored beside the work, so any page of the book can send any lab.
// Sending twice is harmless, so a receipt that is lost or out of date costs only a request.

import { transact } from "../lab/database.js";
import { keyOf } from "../lab/storage.js";

/**
 * @typedef {object} RecordsReceipt
 * @property {number} [sent] The revision of the stored work up to which the server has all lines.
 * @property {import("./protocol").Acknowledgement} [reply]
 * @property {{ revision: number, message: string }} [refusal] Why the server will never accept that revision.
 *
 * @typedef {object} JournalReceipt For a journal of release 0.1.0, in the format of that release.
 * @property {string} [revision] The server's revision that the journal continues.
 * @property {string} [sent] The journal for which the server has last replied.
 * @property {string} [sending] An earlier journal for which no reply has arrived.
 * @property {boolean} [isLate]
 * @property {string} [refusal] Why the server will never accept `sent`.
 *
 * @typedef {{ records: RecordsReceipt, journal: JournalReceipt }} Receipts
 */

/** The receipts that the browser has refused to store, by lab. @type {Map<string, Partial<Receipts>>} */
const unstored = new Map();

/** @param {string} lab @param {keyof Receipts} kind */
const placeOf = (lab, kind) => (kind === "records" ? ["receipt", keyOf(lab)] : [keyOf(lab), "receipt"]);

/** @param {string[]} labs @returns {Promise<Receipts[]>} */
export async function readReceipts(labs) {
  /** @param {IDBObjectStore} store */
  const readAll = (store) =>
    labs.map((lab) => ({ records: store.get(placeOf(lab, "records")), journal: store.get(placeOf(lab, "journal")) }));
  const stored = await transact(readAll, "readonly").catch(() => undefined);
  return labs.map((lab, index) => ({
    records: stored?.[index].records.result ?? {},
    journal: stored?.[index].journal.result ?? {},
    ...unstored.get(lab),
  }));
}

/** @template {keyof Receipts} Kind @param {string} lab @param {Kind} kind @param {Receipts[Kind]} receipt */
export async function writeReceipt(lab, kind, receipt) {
  try {
    await transact((store) => store.put(receipt, placeOf(lab, kind)));
    delete unstored.get(lab)?.[kind];
  } catch {
    unstored.set(lab, { ...unstored.get(lab), [kind]: receipt });
  }
}
