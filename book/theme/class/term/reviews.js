// The list "To review". An entry leaves it when its cause is gone, or when the instructor settles it.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, prose } from "../../lab/controls.js";
import { nameList, withId } from "../fields.js";
import { showFailure } from "../parts.js";
import { showGrade } from "./grade.js";
import { rowButton, Table, toolbar } from "./table.js";

/** @import { ToReview } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function reviewsPage(staff) {
  const table = new Table(t("Nothing needs your review."));
  table.element.classList.add("term-reviews");
  const settled = button(t("Show the settled entries"), () => {
    settled.ariaPressed = String(settled.ariaPressed !== "true");
    load().catch(showFailure);
  });
  settled.ariaPressed = "false";
  const load = async () => {
    const entries = (await staff.ask("reviews", {})).filter(
      ({ isSettled }) => isSettled === (settled.ariaPressed === "true"),
    );
    table.show(
      () => [t("Student"), t("Lab"), t("Reason"), t("Decision")],
      entries.map((entry) => row(staff, entry)),
    );
  };
  return { element: element("div", {}, toolbar(table.search, settled), table.element), load };
}

/** @param {Staff} staff @param {ToReview} entry @returns {import("./table.js").Row} */
function row(staff, entry) {
  const names = entry.students.map(withId);
  const lab = staff.titleOf(entry.lab);
  const reason = localized(entry.reason).replace(/^./, (letter) => letter.toUpperCase());
  const remark = () => (entry.affectsGrade ? "" : element("span", { class: "badge" }, t("Remark")));
  return {
    text: [...names, lab, reason].join(" "),
    cells: () => [
      nameList(names),
      lab,
      element("span", {}, remark(), " ", ...prose(reason)),
      element("div", { class: "term-actions" }, ...actions(staff, entry)),
    ],
  };
}

/** @param {Staff} staff @param {ToReview} entry */
function actions(staff, { id, lab, students, remedy, isSettled }) {
  /** @param {string} label @param {() => Promise<unknown>} act */
  const action = (label, act, classes = "small") =>
    rowButton(`${id} ${label}`, label, () => act().catch(showFailure), classes);
  const settle = () => staff.post("settle", { ids: [id], isSettled: !isSettled });
  if (isSettled) return [action(t("Reopen"), settle)];
  const [student] = students;
  const key = students.length === 1 && student.key;
  if (!key) return [action(t("Leave as it is"), settle)];
  /** @param {string | null} version */
  const accept = (version) => staff.post("accept", { key, lab, version });
  return [
    remedy?.kind === "accept" ? action(t("Accept this version"), () => accept(remedy.version), "small primary") : "",
    remedy?.kind === "withdraw" ? action(t("Withdraw"), () => accept(null)) : "",
    action(t("Grade…"), () => showGrade(staff, student, lab)),
    action(t("Leave as it is"), settle),
  ];
}
