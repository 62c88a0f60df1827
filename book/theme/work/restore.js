// Restores a backup, and asks the reader about everything that differs from what the browser has.

import { dateAndTime, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, messageOf, openDialog } from "../lab/controls.js";
import { readJournal } from "../lab/journal.js";
import { rememberStudent, studentId } from "../lab/student.js";
import { compare, readBackup, readLabs, restoreLab } from "./backup.js";

/** @typedef {{ title: string, own: string, offered: string, restore(): unknown }} Difference */

/**
 * Returns the lines of a report.
 * @param {File} file @param {import("../lab/connection").WorkerHost} host
 * @param {(lab: string) => string | undefined} titleOf Returns nothing for a lab that this book does not have.
 */
export async function restore(file, host, titleOf) {
  const [backup, labs, student] = [await readBackup(file, host.release), await readLabs(), studentId(host)];
  /** @type {Record<"restore" | "keep" | "ask", Difference[]>} */
  const plan = { restore: [], keep: [], ask: [] };
  const [unknown, lines] = /** @type {string[][]} */ ([[], []]);
  let restored = 0;
  for (const [lab, offered] of backup.labs) {
    const [title, own] = [titleOf(lab), labs.get(lab)];
    if (title === undefined) {
      unknown.push(lab);
      continue;
    }
    const restore = () =>
      restoreLab(lab, offered, own).then(
        () => restored++,
        (error) => lines.push(t("{title} was not restored.", { title }).concat(" ", messageOf(error))),
      );
    plan[compare(offered, own)].push({ title, own: describe(own), offered: describe(offered), restore });
  }
  const known = backup.labs.size - unknown.length;
  if (known > 0 && backup.student && backup.student !== student) {
    const restore = () => rememberStudent(host, backup.student);
    plan[student ? "ask" : "restore"].unshift({
      title: t("Student ID"),
      own: student,
      offered: backup.student,
      restore,
    });
  }
  const chosen = plan.ask.length > 0 ? await ask(plan.ask) : [];
  if (!chosen) return [t("Nothing was changed.")];
  for (const { restore } of [...plan.restore, ...chosen]) await restore();
  if (unknown.length > 0)
    lines.push(t("Skipped, because this book does not have them: {labs}", { labs: unknown.join(", ") }));
  if (known > restored)
    lines.unshift(plural("{count} lab is unchanged.", "{count} labs are unchanged.", known - restored));
  return [plural("{count} lab was restored.", "{count} labs were restored.", restored), ...lines];
}

/** @param {import("./backup.js").LabState} [state] */
function describe({ work, progress, drafts } = {}) {
  const journal = readJournal(work);
  const points = progress && !progress.isOfLostWork && `${progress.points} / ${progress.pointsMax}`;
  return [journal && dateAndTime(journal.savedAt), points, drafts && t("unsaved text")].filter(Boolean).join(" · ");
}

/**
 * Resolves to the differences that the backup should win, or to `null` if the reader cancels.
 * @param {Difference[]} differences
 * @returns {Promise<Difference[] | null>}
 */
function ask(differences) {
  const groups = differences.map(({ title, own, offered }, index) => {
    /** @param {string} source @param {string} detail @param {Record<string, string>} attributes */
    const choice = (source, detail, attributes) => {
      const input = element("input", { type: "radio", name: `difference-${index}`, ...attributes });
      return element("label", {}, input, source, element("small", {}, detail));
    };
    const choices = [
      choice(t("This browser"), own, { checked: "" }),
      choice(t("The file"), offered, { value: "file" }),
    ];
    return element("fieldset", {}, element("legend", {}, title), ...choices);
  });
  const actions = element(
    "div",
    { class: "lab-actions" },
    button(t("Cancel"), () => dialog.close()),
    button(t("Restore"), () => dialog.close("restore"), "primary"),
  );
  const text = t("The file differs from this browser. The version that you do not choose will not be in this browser.");
  const list = element("div", { class: "work-differences" }, ...groups);
  const dialog = openDialog(t("Choose what to keep"), element("p", {}, text), list, actions);
  return new Promise((resolve) => {
    dialog.addEventListener("close", () => {
      const chosen = differences.filter((_, index) => groups[index].querySelector("[value=file]:checked"));
      resolve(dialog.returnValue === "restore" ? chosen : null);
    });
  });
}
