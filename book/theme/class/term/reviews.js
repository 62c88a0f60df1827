// The list "To review". An entry leaves it when its cause is gone, or when the instructor settles it.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, prose } from "../../lab/controls.js";
import { nameList, withId } from "../fields.js";
import { showFailure } from "../parts.js";
import { deskButton } from "./desk.js";
import { showGrade } from "./grade.js";
import { rowButton, Table, toolbar } from "./table.js";

/** @import { Remedy, ToReview } from "../protocol" */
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
      entries.map((entry) => row(staff, entry, entries)),
    );
  };
  return { element: element("div", {}, toolbar(table.search, settled), table.element), load };
}

/** @param {Staff} staff @param {ToReview} entry @param {ToReview[]} all @returns {import("./table.js").Row} */
function row(staff, entry, all) {
  const question = entry.remedy?.kind === "decide" ? entry.remedy : undefined;
  const names = entry.students.map(withId);
  const lab = staff.titleOf(entry.lab);
  const reason = capitalized(localized(entry.reason));
  const remark = () => (entry.affectsGrade ? "" : element("span", { class: "badge" }, t("Remark")));
  return {
    text: [...names, lab, reason].join(" "),
    cells: () => [
      nameList(names),
      lab,
      element(
        "span",
        {},
        remark(),
        " ",
        ...prose(reason),
        element("small", {}, question ? localized(question.detail) : ""),
      ),
      question
        ? choices(staff, entry, question, all)
        : element("div", { class: "term-actions" }, ...actions(staff, entry)),
    ],
  };
}

/**
 * Offers each reading of a question with the points that it gives, for this entry or for all with the same doubt.
 * @param {Staff} staff @param {ToReview} entry @param {Extract<Remedy, { kind: "decide" }>} remedy @param {ToReview[]} all
 */
function choices(staff, { lab, isSettled }, { doubt, question, readings, decision, pointsMax }, all) {
  const lines = readings.map(({ id: reading, label, points }) => {
    /** @param {string} text @param {string[]} questions */
    const choose = (text, questions) =>
      rowButton(
        `${question} ${reading} ${questions.length}`,
        text,
        () => staff.post("decide", { questions, reading }).catch(showFailure),
        "small",
      );
    // A reading without points is about a whole lab, so the others are in other labs.
    const alike = all.flatMap(({ lab: other, remedy }) =>
      (other === lab || points === null) &&
      remedy?.kind === "decide" &&
      remedy.doubt === doubt &&
      remedy.readings.some(({ id }) => id === reading)
        ? remedy.question
        : [],
    );
    const one = choose(`${capitalized(localized(label))}${points === null ? "" : `: ${points}/${pointsMax}`}`, [
      question,
    ]);
    if (isSettled) one.ariaPressed = String(reading === decision);
    const forAll = alike.length > 1 && !isSettled ? choose(t("For all {count}", { count: alike.length }), alike) : "";
    return element("div", { class: "term-actions" }, one, forAll);
  });
  const desk = doubt === "undecided-differences" ? deskButton(staff, () => lab, "small primary") : "";
  return element("div", { class: "term-readings" }, desk, ...lines);
}

/** @param {string} text */
const capitalized = (text) => text.replace(/^./, (letter) => letter.toUpperCase());

/** @param {Staff} staff @param {ToReview} entry */
function actions(staff, { id, lab, students, remedy, isSettled }) {
  /** @param {string} label @param {() => Promise<unknown>} act */
  const action = (label, act, classes = "small") =>
    rowButton(`${id} ${label}`, label, () => act().catch(showFailure), classes);
  const settle = () => staff.post("settle", { ids: [id], isSettled: !isSettled });
  if (isSettled) return [action(t("Reopen"), settle)];
  if (remedy?.kind === "adjust") return [deskButton(staff, () => lab, "small primary")];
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
