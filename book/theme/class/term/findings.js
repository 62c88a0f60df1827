// The students who fail a check with the same finding, and how work with full marks differs from the solution. For a
// drafted lab, the desk shows both.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { prose } from "../../lab/controls.js";
import { nameList, withId } from "../fields.js";
import { redraw, showFailure } from "../parts.js";
import { deskButton } from "./desk.js";
import { Table, toolbar, twoLines } from "./table.js";

/** @import { StudentGroup } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function findingsPage(staff) {
  const table = new Table(t("No graded work fails a check or differs from the solution."));
  table.element.classList.add("term-findings");
  const labs = element("select", { "aria-label": t("Lab") });
  labs.addEventListener("change", () => load().catch(showFailure));
  const desk = deskButton(staff, () => labs.value);
  const atDesk = element(
    "p",
    { class: "wall-calm", hidden: "" },
    t("This lab was drafted from a solution. The desk shows who differs from it in the same way."),
  );
  const load = async () => {
    const lab = labs.value || staff.wall.lab;
    redraw(labs, ...staff.wall.labs.map(({ name }) => element("option", { value: name }, staff.titleOf(name))));
    labs.value = lab;
    const { checks, differences, isAtDesk } = await staff.ask("findings", { lab });
    // Another lab may have been chosen in the meantime.
    if (labs.value !== lab) return;
    desk.hidden = staff.hidesNames;
    desk.classList.toggle("primary", isAtDesk);
    atDesk.hidden = !isAtDesk;
    table.element.hidden = isAtDesk;
    table.search.hidden = isAtDesk;
    const rows = checks.flatMap(({ check, title, groups }) =>
      groups.map((group, index) => row(staff, group, localized(title), check, index === 0)),
    );
    const [title, details] = [t("Full marks"), t("Differences from the solution")];
    rows.push(...differences.map((group, index) => row(staff, group, title, details, index === 0)));
    table.show(() => [t("Check"), t("Students"), t("Finding"), staff.hidesNames ? "" : t("Names")], rows);
  };
  return { element: element("div", {}, toolbar(labs, table.search, desk), atDesk, table.element), load };
}

/**
 * The check is muted in all its rows but the first.
 * @param {Staff} staff @param {StudentGroup} group @param {string} title @param {string} details @param {boolean} isFirst
 * @returns {import("./table.js").Row}
 */
function row(staff, { summary, students }, title, details, isFirst) {
  const names = staff.hidesNames ? [] : students.map(withId);
  return {
    text: [title, details, localized(summary), ...names].join(" "),
    classes: isFirst ? "first" : "",
    cells: () => [
      twoLines(element("span", {}, ...prose(title)), details),
      element("strong", {}, `${students.length}`),
      element("code", {}, localized(summary)),
      nameList(names),
    ],
  };
}
