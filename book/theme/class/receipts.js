// What the class server has acknowledged. Receipts are stored beside the work, so any page of the book can send any lab.
// Sending twice is harmless, so a receipt that is lost or out of date costs only a request.

import { transact } from "../lab/database.js";
import { keyOf } from "../lab/storage.js";

/**
 * @typedef {object} Receipt
 * @property {number} [sent] The revision of the stored work up to which the server has all lines.
 * @property {import("./protocol").Acknowledgement} [reply]
 * @property {{ revision: number, message: string }} [refusal] Why the server will never accept that revision.
 */

/** The receipts that the browser has refused to store, by lab. @type {Map<string, Receipt>} */
const unstored = new Map();

/** @param {string} lab */
const placeOf = (lab) => ["receipt", keyOf(lab)];

/** @param {string[]} labs @returns {Promise<Receipt[]>} */
export async function readReceipts(labs) {
  const stored = await transact((store) => labs.map((lab) => store.get(placeOf(lab))), "readonly").catch(
    () => undefined,
  );
  return labs.map((lab, index) => unstored.get(lab) ?? stored?.[index].result ?? {});
}

/** @param {string} lab @param {Receipt} receipt */
export async function writeReceipt(lab, receipt) {
  try {
    await transact((store) => store.put(receipt, placeOf(lab)));
    unstored.delete(lab);
  } catch {
    unstored.set(lab, receipt);
  }
}
