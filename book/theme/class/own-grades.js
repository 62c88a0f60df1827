// A member's deadlines, and the grades that the instructor has released.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, openDialog } from "../lab/controls.js";
import { read, request } from "./api.js";
import { describeFeedback, STATUS_WORDS } from "./feedback.js";
import { formatTime, redraw, showFailure } from "./parts.js";
import { follow, status } from "./pulse.js";

/** @import { OwnGrade, OwnGrades } from "./protocol" */

/** Returns an element that is brought up to date with each pulse. @param {string} token */
export function ownGrades(token) {
  const place = element("div", { class: "class-grades" });
  /** @type {unknown} */
  let shownFor;
  follow(async () => {
    if (!status.pulse || shownFor === status.pulse) return;
    shownFor = status.pulse;
    /** @type {OwnGrades | undefined} */
    const grades = await request(token, "grades").then(read, () => undefined);
    if (grades) redraw(place, ...describe(token, grades));
  });
  return place;
}

/** @param {string} token @param {OwnGrades} grades */
function describe(token, { labs, totalPercent }) {
  if (labs.length === 0) return [];
  const rows = labs.map((lab) => {
    const due = lab.due ? element("small", {}, t("Due {time}", { time: formatTime(lab.due) })) : "";
    return element("li", {}, element("span", {}, localized(lab.title), due), ...gradeOf(token, lab));
  });
  if (totalPercent !== null) {
    rows.push(element("li", {}, element("strong", {}, t("Total")), element("strong", {}, `${totalPercent}%`)));
  }
  return [element("h3", {}, t("Grades and deadlines")), element("ul", { class: "class-list" }, ...rows)];
}

/** @param {string} token @param {OwnGrade} lab */
function gradeOf(token, { lab, title, grade, pointsMax }) {
  if (!grade) return [];
  const show = async () => {
    const feedback = await read(await request(token, `feedback/${lab}`));
    openDialog(localized(title), describeFeedback(feedback)).classList.add("class-wide");
  };
  const details = button(t("Feedback"), () => show().catch(showFailure), "small");
  details.dataset.key = `feedback ${lab}`;
  const score = grade.score === null ? STATUS_WORDS[grade.status] : `${grade.score} / ${pointsMax}`;
  return [element("strong", {}, score), details];
}
