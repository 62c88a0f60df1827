// The files of the page "My work": the ZIP file for the instructor, and the backup with all that the browser stores.

import { t } from "../book/messages.js";
import { store, stored } from "../book/page.js";
import { labsWithProgress, progressOf, storeProgress } from "../book/progress.js";
import { exported, readJournal } from "../lab/journal.js";
import { newerRelease } from "../lab/release.js";
import { keyOf, readAllWork, SavedWork } from "../lab/storage.js";

/**
 * @typedef {object} LabState What the browser stores for a lab, a drill or the playground.
 * @property {string} [work] The journal.
 * @property {import("../book/progress.js").Progress} [progress]
 * @property {string} [drafts] See drafts.js.
 * @property {string} [forbidden] See forbidden.js.
 *
 * @typedef {{ student: string, labs: Map<string, LabState> }} Backup The name of the playground is empty.
 */

const FORMAT = { apiVersion: "labkit.dev/v1alpha1", kind: "BrowserBackup" };
/** The limit for a file, and for the content of a ZIP file. */
const BYTES_MAX = 256 * 1024 * 1024;

export async function readLabs() {
  const work = await readAllWork();
  /** @param {string} lab @returns {[string, LabState]} */
  const stateOf = (lab) => [
    lab,
    {
      work: work.get(lab),
      progress: progressOf(lab) ?? undefined,
      drafts: stored(`${keyOf(lab)}:drafts`) ?? undefined,
      forbidden: stored(`${keyOf(lab)}:forbidden`) ?? undefined,
    },
  ];
  return new Map([...work.keys(), ...labsWithProgress()].sort().map(stateOf));
}

/** Packs one export for each lab. @param {[lab: string, work: string][]} labs @param {string} student */
export async function zipExports(labs, student) {
  const { zipSync } = await import("../lab/vendor/fflate.js");
  const files = labs.map(([lab, work]) => [`${lab}.labkit.json`, new TextEncoder().encode(exported(work, student))]);
  return /** @type {Uint8Array<ArrayBuffer>} */ (zipSync(Object.fromEntries(files)));
}

/** @param {Backup} backup @param {string} release */
export const writeBackup = ({ student, labs }, release) =>
  JSON.stringify({ ...FORMAT, madeWith: { labkit: release }, student, labs: Object.fromEntries(labs) });

/**
 * Reads a backup, a ZIP file with exports, or one export. Rejects with a message if any part of it is damaged, or
 * from a newer release.
 * @param {File} file @param {string} release The book's release.
 * @returns {Promise<Backup>}
 */
export async function readBackup(file, release) {
  const texts = await readTexts(file).catch(() => []);
  const backup = parse(texts);
  const journals = [...(backup?.labs.values() ?? [])].map((state) => state?.work ?? "");
  refuseNewer(file, [...texts, ...journals], release);
  if (backup && backup.labs.size > 0 && [...backup.labs].every(isValid)) return backup;
  throw new Error(t("{file} is not a backup, or it is damaged. Nothing was changed.", { file: file.name }));
}

/** @param {File} file @param {string[]} texts @param {string} current */
function refuseNewer(file, texts, current) {
  const release = texts.map((text) => newerRelease(text, current)).find(Boolean);
  if (!release) return;
  const values = { file: file.name, release, current };
  throw new Error(
    t("{file} is from labkit {release}, which is newer than this book's {current}. Nothing was changed.", values),
  );
}

/** Returns the text of a file, or of the exports in a ZIP file. @param {File} file */
async function readTexts(file) {
  if (file.size > BYTES_MAX) throw new RangeError("the file is too large");
  const isZip = (await file.slice(0, 2).text()) === "PK";
  return isZip ? unzipExports(file) : [await file.text()];
}

/** @param {string[]} texts @returns {Backup | null} */
function parse(texts) {
  if (texts.length !== 1) return backupOfExports(texts);
  try {
    const { apiVersion, kind, student, labs } = JSON.parse(texts[0]);
    if (kind !== FORMAT.kind) return backupOfExports(texts);
    const isKnown = apiVersion === FORMAT.apiVersion && typeof student === "string";
    return isKnown ? { student, labs: new Map(Object.entries(labs)) } : null;
  } catch {
    return null;
  }
}

/** @param {File} file */
async function unzipExports(file) {
  const { unzipSync } = await import("../lab/vendor/fflate.js");
  let bytes = 0;
  const files = unzipSync(new Uint8Array(await file.arrayBuffer()), {
    filter({ name, originalSize }) {
      bytes += originalSize;
      if (bytes > BYTES_MAX) throw new RangeError("the content is too large");
      // macOS adds a file `._NAME` for each file that it packs.
      return /(^|\/)[^./][^/]*\.labkit\.json$/.test(name);
    },
  });
  return Object.values(files).map((content) => new TextDecoder().decode(content));
}

/** @param {string[]} texts @returns {Backup} */
const backupOfExports = (texts) => ({
  student: texts.map((text) => readJournal(text)?.student).find(Boolean) ?? "",
  labs: new Map(texts.map((work) => [readJournal(work)?.lab ?? "", { work }])),
});

/** @param {[string, LabState]} entry */
function isValid([lab, state]) {
  try {
    const { work, progress, drafts = "[]", forbidden = "" } = state;
    const journal = readJournal(work);
    return (
      (work === undefined ? progress !== undefined : journal !== null && [journal.lab, ""].includes(lab)) &&
      (progress === undefined || [progress.points, progress.pointsMax, progress.changed].every(Number.isSafeInteger)) &&
      typeof drafts === "string" &&
      [...new Map(JSON.parse(drafts))].every(
        ([path, { text }]) => typeof path === "string" && typeof text === "string",
      ) &&
      typeof forbidden === "string"
    );
  } catch {
    return false;
  }
}

/**
 * Decides about one lab of a backup. Work of the browser is never replaced without the reader's choice.
 * @param {LabState} offered @param {LabState} [own]
 * @returns {"restore" | "keep" | "ask"}
 */
export function compare(offered, own) {
  if (!own) return "restore";
  if (!offered.work) return "keep";
  if (!own.work) return own.drafts ? "ask" : "restore";
  if (exported(own.work) !== exported(offered.work)) return "ask";
  if (offered.drafts && offered.drafts !== own.drafts) return own.drafts ? "ask" : "restore";
  return offered.progress && !own.progress ? "restore" : "keep";
}

/**
 * Stores one lab of a backup, and stops that lab in other tabs. Rejects if the browser has other work than `own` by now.
 * @param {string} lab @param {LabState} offered @param {LabState} [own]
 */
export async function restoreLab(lab, offered, own) {
  const refusal = new Error(t("The browser's storage is full or blocked."));
  const onFailed = () => {
    // The backup still has this work, so the page may close without a question.
    saved.isUnsaved = false;
    hasFailed = true;
  };
  let hasFailed = false;
  const saved = new SavedWork(lab, { onTaken: onFailed, onSaved() {}, onFailed });
  await saved.claim();
  if (hasFailed) throw refusal;
  if (saved.text !== own?.work) throw new Error(t("Another tab has changed this work in the meantime. Try again."));
  await saved.save(offered.work);
  const isStored =
    !hasFailed &&
    storeProgress(lab, restoredProgress(offered, own)) &&
    store(`${keyOf(lab)}:drafts`, offered.drafts ?? null) &&
    store(`${keyOf(lab)}:forbidden`, offered.forbidden ?? null);
  if (!isStored) throw refusal;
}

/** @param {LabState} offered @param {LabState} [own] */
function restoredProgress({ progress }, own) {
  const old = own?.progress;
  const isOfLostWork = !own?.work || old?.isOfLostWork;
  if (old && isOfLostWork && old.points > (progress?.points ?? -1)) return { ...old, isOfLostWork: true };
  // An export has no score. The lab records one when it is opened.
  if (!progress) return old?.gaveUp ? old : null;
  return { ...progress, gaveUp: Boolean(progress.gaveUp || old?.gaveUp) };
}
