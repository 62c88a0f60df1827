// Makes a change of the terms only after the instructor has seen whose grades it changes.

import { plural, t } from "../book/messages.js";
import { askToChoose } from "../lab/controls.js";
import { STATUS_WORDS } from "./feedback.js";
import { withId } from "./fields.js";

/** @import { Cell, StaffCalls } from "./protocol" */
/** @import { Staff } from "./staff.js" */

const LISTED_MAX = 12;

/** @param {Cell} cell */
const describe = ({ score, status }) => `${score ?? STATUS_WORDS[status]}`;

/**
 * Fails if the instructor declines, so that the form stays open.
 * @template {"deadline" | "penalty" | "override" | "exam" | "sitting" | "extra"} Path
 * @param {Staff} staff @param {Path} path @param {StaffCalls[Path]["request"]} body
 * @param {string} [expected] The key of a student whose grade is meant to change.
 */
export async function changeTerms(staff, path, body, expected) {
  const changes = await staff.ask("preview", { path, body });
  if (changes.some(({ student }) => student.key !== expected)) {
    const lines = changes
      .slice(0, LISTED_MAX)
      .map(
        ({ student, lab, before, after }) =>
          `${withId(student)} · ${staff.titleOf(lab)}: ${describe(before)} → ${describe(after)}`,
      );
    if (changes.length > LISTED_MAX) lines.push(t("and {more} more", { more: changes.length - LISTED_MAX }));
    const title = plural("This changes {count} grade", "This changes {count} grades", changes.length);
    const isWanted = await askToChoose(title, lines, [{ value: true, label: t("Change the grades") }], t("Cancel"));
    if (!isWanted) throw new Error(t("Nothing was changed."));
  }
  await staff.post(path, body);
}
