// The dialogs before a reset. They say what is kept.

import { t } from "../book/messages.js";
import { askToChoose } from "./controls.js";

/** @import { Session } from "./session.js" */

const LAST_WORK_COUNTS = t("In an exam, only your last work is graded. The work that you reset earns no points.");

/** Asks before the reset of an exam that cannot start. */
export async function mayStartExamOver() {
  const all = { value: true, label: t("Reset everything") };
  return (await askToChoose(t("Reset"), [LAST_WORK_COUNTS], [all], t("Keep my work"))) ?? false;
}

/** @param {Session} session */
export async function askToReset(session) {
  const exam = await session.exam();
  const task = { value: /** @type {const} */ ("resetTask"), label: t("Reset this task") };
  const all = { value: /** @type {const} */ ("reset"), label: t("Reset everything") };
  const choices = session.lab ? [task, all] : [all];
  const verb = exam
    ? await askToChoose(t("Reset"), warningInExam(exam), choices, t("Keep my work"))
    : await askToChoose(t("Reset"), explanation(session), choices);
  if (verb) await session.request({ verb });
}

/** @param {Session} session */
function explanation({ lab, isCopy }) {
  const kept = t("Your files are kept. Your work so far stays in History, and Undo brings it back.");
  if (!lab) return [t("Start over on a new cluster."), kept];
  return [
    t("Return to the start of the current task, or start over on a new cluster."),
    isCopy ? kept : `${kept} ${t("Your best work still counts.")}`,
  ];
}

/** @param {import("./protocol").ExamView} exam */
function warningInExam({ allowsUndo }) {
  const undo = allowsUndo ? t("Undo brings the work back.") : t("This exam has no undo.");
  return [LAST_WORK_COUNTS, `${undo} ${t("Your files are kept, and the clock keeps running.")}`];
}
