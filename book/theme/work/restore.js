// Restores a backup by adding it to what the browser has. Nothing of the browser's own is replaced.

import { plural, t } from "../book/messages.js";
import { store } from "../book/page.js";
import { storeProgress } from "../book/progress.js";
import { messageOf } from "../lab/controls.js";
import { mergeWork } from "../lab/saved-work.js";
import { keyOf } from "../lab/storage.js";
import { isOwnWork, rememberStudent, studentId } from "../lab/student.js";
import { copiesIn, readBackup, readLabs } from "./backup.js";
import { addToRecord, hasUnstoredLines } from "./record.js";

/** @import { LabState } from "./backup.js" */

/**
 * Returns the lines of a report.
 * @param {File} file @param {import("../lab/connection").WorkerHost} host
 * @param {(lab: string) => string | undefined} titleOf Returns nothing for a lab that this book does not have.
 */
export async function restore(file, host, titleOf) {
  const backup = await readBackup(file, host.release);
  const unknown = [...backup.labs.keys()].filter((lab) => titleOf(lab) === undefined);
  const known = [...backup.labs].filter(([lab]) => !unknown.includes(lab));
  if ((known.length > 0 || backup.record) && backup.student) {
    const student = studentId(host);
    if (!student) rememberStudent(host, backup.student);
    else if (!(await isOwnWork(backup.student, student))) return [t("Nothing was changed.")];
  }
  const labs = await readLabs();
  const lines = [];
  let restored = 0;
  for (const [lab, offered] of known) {
    try {
      if (await restoreLab(lab, offered, labs.get(lab) ?? {})) restored += 1;
    } catch (error) {
      lines.push(`${t("{title} was not restored.", { title: titleOf(lab) })} ${messageOf(error)}`);
    }
  }
  const unchanged = known.length - restored - lines.length;
  if (unchanged > 0) lines.unshift(plural("{count} lab is unchanged.", "{count} labs are unchanged.", unchanged));
  if (addToRecord(backup.record ?? "")) {
    lines.push(hasUnstoredLines() ? t("The browser's storage is full or blocked.") : t("Your record was restored."));
  }
  if (unknown.length > 0) {
    lines.push(t("Skipped, because this book does not have them: {labs}", { labs: unknown.join(", ") }));
  }
  return [plural("{count} lab was restored.", "{count} labs were restored.", restored), ...lines, ...backup.problems];
}

/** Returns whether the lab has changed. @param {string} lab @param {LabState} offered @param {LabState} own */
async function restoreLab(lab, offered, own) {
  const copies = copiesIn(offered).filter((copy) => !copiesIn(own).includes(copy));
  const journals = offered.damagedJournals?.filter((journal) => !own.damagedJournals?.includes(journal)) ?? [];
  const hasNewWork = (copies.length > 0 || journals.length > 0) && (await mergeWork(lab, copies, journals));
  const progress = mergedProgress(offered, own);
  const drafts = mergedDrafts(offered, own);
  const forbidden = new Set([own, offered].flatMap((state) => state.forbidden?.split(" ") ?? []));
  const isStored =
    storeProgress(lab, progress ?? null) &&
    store(`${keyOf(lab)}:drafts`, drafts ?? null) &&
    store(`${keyOf(lab)}:forbidden`, [...forbidden].join(" ") || null);
  if (!isStored) throw new Error(t("The browser's storage is full or blocked."));
  return hasNewWork || progress?.points !== own.progress?.points || drafts !== own.drafts;
}

/** Returns the better score. An export has none, and its lab records one when it is opened. @param {LabState[]} states */
function mergedProgress(...states) {
  const hasWork = states.some(({ work }) => work);
  const scores = states.flatMap(({ work, progress }) => {
    if (!progress) return [];
    return { ...progress, isOfLostWork: Boolean(progress.isOfLostWork) || (hasWork && !work) };
  });
  scores.sort((one, other) => other.points - one.points || Number(one.isOfLostWork) - Number(other.isOfLostWork));
  if (scores.length === 0) return undefined;
  const changed = Math.max(...scores.map((score) => score.changed));
  return { ...scores[0], changed, gaveUp: scores.some((score) => score.gaveUp) };
}

/**
 * A draft replaces its file when the lab starts. The browser's file may be newer, so the draft then gets another name.
 * @param {LabState} offered @param {LabState} own
 */
function mergedDrafts(offered, own) {
  if (!offered.drafts) return own.drafts;
  if (!own.work && !own.drafts) return offered.drafts;
  /** @type {Map<string, import("../lab/drafts.js").Draft>} */
  const drafts = new Map(JSON.parse(own.drafts ?? "[]"));
  for (const [path, { text }] of JSON.parse(offered.drafts)) {
    if (drafts.get(path)?.text === text) continue;
    let name = `${path}.restored`;
    while (drafts.has(name) && drafts.get(name)?.text !== text) name += ".restored";
    drafts.set(name, { text, isRescued: true });
  }
  return JSON.stringify([...drafts]);
}
