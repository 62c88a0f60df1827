// The files of the page "Today": the ZIP file for the instructor, and the backup with all that the browser stores.

import { t } from "../book/messages.js";
import { stored } from "../book/page.js";
import { labsWithProgress, progressOf } from "../book/progress.js";
import { askEngine } from "../lab/ask-engine.js";
import { journalsSetAside } from "../lab/journals.js";
import { newerRelease } from "../lab/release.js";
import { keyOf, listWork, readWork, textOf } from "../lab/storage.js";

/**
 * @typedef {object} LabState What the browser stores for a lab, a drill or the playground.
 * @property {string} [work] Any text that the engine reads as work: the stored lines, a journal or an export.
 * @property {string[]} [moreWork] Further such texts, which have not been merged into `work`.
 * @property {string[]} [damagedJournals] The unreadable journals that the lab has set aside.
 * @property {import("../book/progress.js").Progress} [progress]
 * @property {string} [drafts] See drafts.js.
 * @property {string} [forbidden] See forbidden.js.
 *
 * @typedef {object} Backup
 * @property {string} student
 * @property {Map<string, LabState>} labs The name of the playground is empty.
 * @property {string} [record] See record.js. Without it, the engine derives what it can from the work and the scores.
 */

const FORMAT = { apiVersion: "labkit.dev/v1", kind: "BrowserBackup" };
/** The name by which the engine knows the playground. */
const PLAYGROUND = "playground";
/** The limit for a file, and for the content of a ZIP file. */
const BYTES_MAX = 256 * 1024 * 1024;

/** @param {LabState} state */
export const copiesIn = ({ work, moreWork = [] }) => (work === undefined ? [] : [work, ...moreWork]);

export async function readLabs() {
  /** @type {Map<string, LabState>} */
  const labs = new Map();
  for (const lab of new Set([...(await listWork()).keys(), ...labsWithProgress()].sort())) {
    const work = await readWork(keyOf(lab));
    const journals = journalsSetAside(work);
    labs.set(lab, {
      work: textOf(work) || undefined,
      damagedJournals: journals.length > 0 ? journals : undefined,
      progress: progressOf(lab) ?? undefined,
      drafts: stored(`${keyOf(lab)}:drafts`) ?? undefined,
      forbidden: stored(`${keyOf(lab)}:forbidden`) ?? undefined,
    });
  }
  return labs;
}

/**
 * Packs one export for each lab, with its best work and its history. `problems` has a line for each lab that is not complete.
 * @param {[lab: string, state: LabState][]} labs @param {string} student
 */
export async function zipExports(labs, student) {
  const { zipSync } = await import("../lab/vendor/fflate.js");
  const answers = await askEngine(
    labs.map(([, state]) => ({ copies: copiesIn(state), action: { verb: "export", student } })),
  );
  /** @type {Record<string, Uint8Array>} */
  const files = {};
  const problems = [];
  for (const [index, [lab]] of labs.entries()) {
    const answer = answers[index];
    if ("done" in answer) files[`${lab}.labkit.json`] = new TextEncoder().encode(answer.done.text);
    else problems.push(t("{lab} is not in the file: {reason}", { lab, reason: answer.refused.message }));
  }
  return {
    count: Object.keys(files).length,
    problems: [...problems, ...describeDamage(answers)],
    zip: /** @type {Uint8Array<ArrayBuffer>} */ (zipSync(files)),
  };
}

/** @param {import("../lab/protocol").WorkAnswer[]} answers */
function describeDamage(answers) {
  const damaged = answers.flatMap((answer) => ("done" in answer && answer.done.lost > 0 ? answer.done.summary : []));
  return damaged.map(({ lab }) => t("A part of the work on {lab} is damaged, and was left out.", { lab }));
}

/** @param {Backup} backup @param {string} release */
export const writeBackup = ({ student, labs, record }, release) =>
  JSON.stringify({ ...FORMAT, madeWith: { labkit: release }, student, labs: Object.fromEntries(labs), record });

/**
 * Reads a backup, a ZIP file with exports, or one export. Rejects with a message if a lab in it is unreadable, or
 * from a newer release. `problems` has a line for each lab of which only a part is readable.
 * @param {File} file @param {string} release The book's release.
 * @returns {Promise<Backup & { problems: string[] }>}
 */
export async function readBackup(file, release) {
  const texts = await readTexts(file).catch(() => []);
  const damaged = new Error(t("{file} is not a backup, or it is damaged. Nothing was changed.", { file: file.name }));
  refuseNewer(file, newerRelease(texts[0] ?? "", release), release);
  const backup = texts.length === 1 ? parseBackup(texts[0]) : null;
  if (backup && ![...backup.labs.values()].every(isValid)) throw damaged;
  const withWork = [...(backup?.labs ?? [])].filter(([, { work }]) => work !== undefined);
  const works = backup ? withWork.map(([, state]) => copiesIn(state)) : texts.map((text) => [text]);
  const answers = await askEngine(works.map((copies) => ({ copies, action: { verb: "summarize" } })));
  const summaries = answers.map((answer) => {
    if ("done" in answer) return answer.done.summary;
    refuseNewer(file, answer.refused.newerRelease, release);
    throw damaged;
  });
  if (withWork.some(([lab], index) => (lab || PLAYGROUND) !== summaries[index].lab)) throw damaged;
  const result = backup ?? backupOfExports(texts, summaries);
  if (result.labs.size === 0 && !result.record) throw damaged;
  return { ...result, problems: describeDamage(answers) };
}

/** @param {File} file @param {string | null | undefined} release The file's release, if it is newer. @param {string} current */
function refuseNewer(file, release, current) {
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

/** @param {string} text @returns {Backup | null} */
function parseBackup(text) {
  try {
    const { kind, student, labs, record } = JSON.parse(text);
    // Ignore the version, because all released ones have the same fields, and `madeWith` marks a newer backup.
    if (kind !== FORMAT.kind || typeof student !== "string") return null;
    // A damaged record must not cost the work beside it.
    return { student, labs: new Map(Object.entries(labs)), record: typeof record === "string" ? record : undefined };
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

/** @param {string[]} texts @param {import("../lab/protocol").WorkSummary[]} summaries @returns {Backup} */
function backupOfExports(texts, summaries) {
  /** @type {Backup["labs"]} */
  const labs = new Map();
  for (const [index, work] of texts.entries()) {
    const lab = summaries[index].lab === PLAYGROUND ? "" : summaries[index].lab;
    labs.set(lab, { work, moreWork: copiesIn(labs.get(lab) ?? {}) });
  }
  return { student: summaries.find(({ student }) => student)?.student ?? "", labs };
}

/** Checks everything but the content of the work. @param {LabState} state */
function isValid(state) {
  try {
    const { work, damagedJournals = [], progress, drafts = "[]", forbidden = "" } = state;
    return (
      (work !== undefined || progress !== undefined || damagedJournals.length > 0) &&
      damagedJournals.every((journal) => typeof journal === "string") &&
      copiesIn(state).every((copy) => typeof copy === "string") &&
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
