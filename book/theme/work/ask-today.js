// Asks the engine, or `labkit book serve`, what the reader knows and what is due. The last reply is stored, so that a
// page has something to show at once, and without a connection.

import { member } from "../book/membership.js";
import { language, t } from "../book/messages.js";
import { bookUrl, siteUrl, store, stored } from "../book/page.js";
import { labsWithProgress, progressOf, storeProgress } from "../book/progress.js";
import { askOnce } from "../lab/ask-engine.js";
import { findHost } from "../lab/host.js";
import { readSeen } from "../lab/practice-paper.js";
import { keyOf, listWork, readWork, textOf } from "../lab/storage.js";
import { addToRecord, hasUnstoredLines, readRecord, removeFromRecord } from "./record.js";

/** @import { Host, Listener } from "../lab/connection" */
/** @import { TodayReply, TodayRequest } from "../lab/protocol" */

/**
 * @typedef {object} Cache
 * @property {TodayReply} reply
 * @property {Record<string, number>} revisions Those of the work that the record already covers, by lab.
 * @property {number} recordLength A shorter record has lost lines, so it no longer covers that work.
 *
 * @typedef {{ drill?: TodayRequest["drill"], onProgress?: Listener["onProgress"] }} Options
 */

const CACHE_KEY = `${keyOf(null)}:today:${bookUrl.pathname}`;
/** The page goes on without the class server after this time. */
const CLASS_PATIENCE_MS = 3000;

/** @returns {Cache | undefined} */
function readCache() {
  try {
    const cache = JSON.parse(stored(CACHE_KEY) ?? "");
    const { topics, drills, review } = cache.reply;
    const isWhole = [topics, drills, review.items, review.waiting].every(Array.isArray) && cache.revisions;
    return isWhole ? cache : undefined;
  } catch {
    return undefined;
  }
}

export const lastReply = () => readCache()?.reply;

/** Whether this browser knows anything about the reader. Without that, nobody needs to download the engine. */
export function hasHistory() {
  return readRecord() !== "" || Object.keys(readScores()).length > 0 || Object.keys(readExamResults()).length > 0;
}

/** Returns nothing if the reader has done nothing yet. Rejects with a message for the reader. @param {Options} options */
export async function askToday(options = {}) {
  const host = await findHost();
  if (host?.isNative) return askServer(host, options);
  if (member) await exchangeWithClass();
  const heads = await listWork().catch(() => new Map());
  if (!hasHistory() && heads.size === 0) return undefined;
  if (!host) throw new Error(t("The review could not be downloaded. Check your connection and try again."));
  return askWorker(host, heads, options);
}

async function exchangeWithClass() {
  const exchange = import("../class/record.js").then(({ exchangeRecord }) => exchangeRecord());
  const patience = new Promise((resolve) => setTimeout(resolve, CLASS_PATIENCE_MS));
  // The next pulse tries again, and reports a failure.
  await Promise.race([exchange.catch(() => {}), patience]);
}

/** @param {Options["drill"]} drill */
function requestNow(drill) {
  const now = new Date();
  const type = /** @type {const} */ ("today");
  return { type, language, now: now.getTime(), utcOffsetMinutes: -now.getTimezoneOffset(), drill };
}

/** The server keeps the record and the scores on the disk. @param {Host} host @param {Options} options */
async function askServer(host, { drill }) {
  const record = readRecord();
  const reply = await askOnce(host, { ...requestNow(drill), syllabus: "", record, examResults: readExamResults() });
  removeFromRecord(record);
  for (const [lab, score] of Object.entries(reply.onDisk?.scores ?? {})) {
    const progress = { changed: 0, gaveUp: false, ...progressOf(lab), ...score };
    if (progress.points !== progressOf(lab)?.points) storeProgress(lab, progress);
  }
  writeCache(reply, {});
  return reply;
}

/** @param {Host} host @param {Map<string, import("../lab/storage.js").Head>} heads @param {Options} options */
async function askWorker(host, heads, { drill, onProgress }) {
  const cache = readCache();
  const covered = cache && cache.recordLength <= readRecord().length ? cache.revisions : {};
  /** @type {Cache["revisions"]} */
  const revisions = {};
  const works = [];
  for (const [lab, { revision }] of heads) {
    revisions[lab] = revision;
    if (revision !== covered[lab]) works.push(textOf(await readWork(keyOf(lab))));
  }
  const history = { record: readRecord(), works, scores: readScores(), examResults: readExamResults() };
  const reply = await askOnce(host, { ...requestNow(drill), syllabus: await fetchSyllabus(), ...history }, onProgress);
  addToRecord(reply.added);
  writeCache(reply, hasUnstoredLines() ? {} : revisions);
  return reply;
}

/** @param {TodayReply} reply @param {Cache["revisions"]} revisions */
function writeCache(reply, revisions) {
  /** @type {Cache} */
  const cache = { reply: { ...reply, added: "" }, revisions, recordLength: readRecord().length };
  store(CACHE_KEY, JSON.stringify(cache));
}

async function fetchSyllabus() {
  const response = await fetch(new URL("assets/syllabus.json", siteUrl), { cache: "no-cache" }).catch(() => undefined);
  if (!response?.ok) throw new Error(t("The review could not be downloaded. Check your connection and try again."));
  return response.text();
}

function readScores() {
  /** @type {TodayRequest["scores"] & {}} */
  const scores = {};
  try {
    for (const lab of labsWithProgress()) {
      const score = progressOf(lab);
      if (score) scores[lab] = score;
    }
  } catch {
    // The browser forbids storage.
  }
  return scores;
}

/** Leaves out damaged results, for which the engine would refuse the whole request. */
function readExamResults() {
  try {
    const results = Object.entries(readSeen());
    return Object.fromEntries(
      results.filter(([, { isFull, at }]) => typeof isFull === "boolean" && Number.isFinite(at)),
    );
  } catch {
    return {};
  }
}
