// Sends the member's work to the class server: the lines that are new since the last receipt, or all of them if the server
// asks. Counterpart: `engine/kit/class/src/work`.

import { member } from "../book/membership.js";
import { isExercise } from "../engine/edition.js";
import { messageOf } from "../lab/controls.js";
import { keyOf, listWork, readWork, textOf } from "../lab/storage.js";
import { read, request, statusOf } from "./api.js";
import { readReceipts, writeReceipt } from "./receipts.js";
import { exchangeRecord } from "./record.js";

/** @import { Acknowledgement, Pulse } from "./protocol" */
/** @import { Receipt } from "./receipts.js" */
/** @import { StoredWork } from "../lab/storage.js" */

/**
 * @typedef {{ revision: number, receipt: Receipt }} Entry
 * @typedef {"saved" | "waiting" | "late" | "refused"} State
 */

const TOKEN = member?.token ?? "";
const RECORDS_TYPE = "application/jsonl";

/** @type {Entry} */
export const NO_WORK = { revision: 0, receipt: {} };

/** The labs of this page. Their work is sent from memory if the browser cannot store it. @type {Map<string, StoredWork>} */
export const openWork = new Map();

/** The labs whose work on the server has changed since its last reply. It may have lost something. @type {Set<string>} */
const unconfirmed = new Set();

/** Whether the same request would be refused again. @param {unknown} error */
const isFinal = (error) => [400, 404, 413].includes(statusOf(error));

/** The playground, drills and reviews are not part of a class. @param {string} lab */
export const isClassLab = (lab) => /^[^/:]+$/.test(lab) && !isExercise(lab);

/** @param {Entry} entry */
const hasUnsentLines = ({ revision, receipt }) => revision > (receipt.refusal?.revision ?? receipt.sent ?? 0);

/** @param {Entry} entry @returns {State} */
export function stateOf(entry) {
  if (hasUnsentLines(entry)) return "waiting";
  if (entry.receipt.refusal) return "refused";
  return entry.receipt.reply?.isLate ? "late" : "saved";
}

/** Whether the server has the work. @param {Entry} entry */
export const isDelivered = (entry) => ["saved", "late"].includes(stateOf(entry));

/** Returns the labs that have work in this browser. @returns {Promise<Map<string, Entry>>} */
export async function listEntries() {
  /** @type {Map<string, import("../lab/storage.js").Head>} */
  const heads = await listWork().catch(() => new Map());
  for (const [lab, { revision }] of openWork) {
    if (revision > (heads.get(lab)?.revision ?? 0)) heads.set(lab, { revision });
  }
  const labs = [...heads].filter(([lab]) => isClassLab(lab));
  const receipts = await readReceipts(labs.map(([lab]) => lab));
  return new Map(labs.map(([lab, { revision }], index) => [lab, { revision, receipt: receipts[index] }]));
}

/** Compares a pulse with the receipts from before it. @param {Pulse} pulse @param {Map<string, Entry>} entries */
export async function compareReceipts(pulse, entries) {
  for (const [lab, entry] of entries) {
    if (!isDelivered(entry)) continue;
    const revision = pulse.records[lab] ?? null;
    if (entry.receipt.reply && entry.receipt.reply.revision !== revision) unconfirmed.add(lab);
  }
}

/** Makes the next request send all lines of a lab. @param {string} lab */
export const markAllUnsent = (lab) => writeReceipt(lab, {});

/** Sends what the server may lack. Rejects if that has to be tried again. @param {string} lab @param {Entry} entry */
export async function send(lab, entry) {
  if (!hasUnsentLines(entry) && !unconfirmed.has(lab)) return;
  const open = openWork.get(lab);
  const work = open && open.revision >= entry.revision ? open : await readWork(keyOf(lab));
  await sendLines(lab, work, entry.receipt);
  unconfirmed.delete(lab);
}

/** @param {string} lab @param {StoredWork} work @param {Receipt} receipt @returns {Promise<void>} */
async function sendLines(lab, work, receipt) {
  // A running lab goes on saving while the request is under way.
  const { revision } = work;
  /** @type {Acknowledgement} */
  let reply;
  try {
    reply = await postLines(lab, work, receipt);
  } catch (error) {
    if (!isFinal(error)) throw error;
    return writeReceipt(lab, { ...receipt, refusal: { revision, message: messageOf(error) } });
  }
  if (!reply.needsAll) return writeReceipt(lab, { sent: revision, reply });
  await markAllUnsent(lab);
  return sendLines(lab, work, {});
}

/**
 * Sends the lines that a receipt does not cover. With `keepalive`, the request outlives the page.
 * @param {string} lab @param {StoredWork} work @param {Receipt} receipt @returns {Promise<Acknowledgement>}
 */
export async function postLines(lab, work, { sent, reply }, { keepalive = false } = {}) {
  const base = reply?.revision;
  const body = textOf(work, base ? sent : 0);
  const query = base ? `?base=${encodeURIComponent(base)}` : "";
  const options = { method: "POST", body, keepalive };
  return read(await request(TOKEN, `records/${lab}${query}`, options, RECORDS_TYPE));
}

/** Sends all work to the class at a new address. @param {URL} server */
export async function sendAllTo(server) {
  for (const lab of (await listEntries()).keys()) {
    const body = textOf(openWork.get(lab) ?? (await readWork(keyOf(lab))), 0);
    // Work that the server refuses would not have counted at the former address either.
    await request(TOKEN, `records/${lab}`, { method: "POST", body, server }, RECORDS_TYPE).catch((error) => {
      if (!isFinal(error) && statusOf(error) !== 403) throw error;
    });
  }
  await exchangeRecord(server);
}

/** Returns the server's lines, or `undefined` if a network's login page has answered. @param {string} lab */
export async function fetchLines(lab) {
  const response = await request(TOKEN, `records/${lab}`);
  if (!response.headers.get("Content-Type")?.startsWith(RECORDS_TYPE)) return undefined;
  return new Set((await response.text()).split("\n").filter(Boolean));
}
