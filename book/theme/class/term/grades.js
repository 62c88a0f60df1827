// The gradebook: one row per student and one column per lab, with the downloads and the release of grades.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, download, openDialog } from "../../lab/controls.js";
import { STATUS_WORDS } from "../feedback.js";
import { form, redraw, setText, showFailure } from "../parts.js";
import { showGrade } from "./grade.js";
import { rowButton, Table, toolbar, twoLines } from "./table.js";

/** @import { Cell, Grades, GradesColumn, GradesRow } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function gradesPage(staff) {
  const table = new Table(t("The gradebook appears when the first work has been graded."));
  table.element.classList.add("term-grades");
  /** @type {Grades | undefined} */
  let grades;
  const state = element("span", { class: "muted", role: "status" });
  staff.followers.add(() => setText(state, staff.wall.grading.isCurrent ? t("Up to date") : t("Grading new work…")));
  const warnings = element("div", {});
  const controls = toolbar(
    table.search,
    state,
    downloadButton(staff, "gradebook.csv", t("Download the gradebook")),
    button(t("Files for Canvas and Moodle…"), () => showFiles(staff, grades?.files ?? [])),
  );
  const load = async () => {
    grades = await staff.ask("grades", {});
    const { labs, rows } = grades;
    const heads = () => [t("Student"), t("Total"), ...labs.map((lab) => columnHead(staff, lab))];
    table.show(
      heads,
      rows.map((row) => tableRow(staff, labs, row)),
    );
    const items = grades.warnings.map((warning) => element("li", {}, localized(warning)));
    const summary = element("summary", {}, t("Warnings of the grader ({count})", { count: items.length }));
    if (warnings.querySelector("[open]")) return;
    redraw(
      warnings,
      items.length > 0 ? element("details", { class: "notice warning" }, summary, element("ul", {}, ...items)) : "",
    );
  };
  return { element: element("div", {}, controls, warnings, table.element), load };
}

/** @param {Staff} staff @param {GradesColumn} lab */
function columnHead(staff, { name, pointsMax, isCounted, isReleased }) {
  const toggle = () => staff.post("release", { lab: name, isReleased: !isReleased }).catch(showFailure);
  const release = rowButton(`release ${name}`, isReleased ? t("Released") : t("Release"), toggle);
  release.ariaPressed = String(isReleased);
  release.title = t("Students see their grade and feedback for a lab once it is released.");
  const facts = [t("out of {pointsMax}", { pointsMax }), isCounted ? "" : t("not in the total")].filter(Boolean);
  const title = element("span", { title: staff.titleOf(name) }, staff.titleOf(name));
  return element("div", {}, title, element("small", {}, facts.join(" · ")), release);
}

/** @param {Staff} staff @param {GradesColumn[]} labs @param {GradesRow} row @returns {import("./table.js").Row} */
function tableRow(staff, labs, { student, section, hasLeft, cells, totalPercent }) {
  const details = [student.name === student.id ? "" : student.id, section, hasLeft ? t("Dropped") : ""].filter(Boolean);
  const cellOf = (/** @type {Cell} */ cell, /** @type {number} */ index) => {
    const { name } = labs[index];
    const open = () => showGrade(staff, student, name).catch(showFailure);
    const made = rowButton(
      `${student.id} ${name}`,
      `${cell.score ?? STATUS_WORDS[cell.status]}`,
      open,
      `quiet ${cell.status}`,
    );
    const isLate = cell.daysLate > 0 && cell.status !== "excused";
    const mark = cell.status === "overridden" ? t("set") : isLate ? t("late") : "";
    if (mark) made.append(element("span", { class: "badge warning" }, mark));
    made.disabled = student.key === null;
    return made;
  };
  return {
    text: [student.name, ...details].join(" "),
    classes: hasLeft ? "left" : "",
    cells: () => [
      twoLines(student.name || student.id, details.join(" · ")),
      element("strong", {}, totalPercent === null ? "–" : `${totalPercent}%`),
      ...cells.map(cellOf),
    ],
  };
}

/** The server first grades everything that has arrived, which can take minutes. @param {Staff} staff @param {string} name @param {string} label */
function downloadButton(staff, name, label) {
  const save = async () => {
    const response = await staff.get(`file?name=${encodeURIComponent(name)}`, { signal: null });
    download(name.replace(/.*\//, ""), await response.blob());
  };
  return form([], label, save, "");
}

/** @param {Staff} staff @param {string[]} files */
function showFiles(staff, files) {
  const rows = files
    .filter((name) => name !== "gradebook.csv")
    .map((name) =>
      element("li", {}, element("span", {}, name.replace(/.*\//, "")), downloadButton(staff, name, t("Download"))),
    );
  const text = t(
    "Import every file that is named after your platform. With its export of the grades as the roster, labkit fills in your existing assignments, and leaves the grades that you entered by hand.",
  );
  const absent = t(
    "A student without work has no grade in these files, although the total here counts a zero after the deadline. Enter those zeros in your platform.",
  );
  const notes = [text, absent].map((note) => element("p", {}, note));
  const list = element("ul", { class: "class-list" }, ...rows);
  openDialog(t("Files for Canvas and Moodle"), ...notes, list).classList.add("class-wide");
}
