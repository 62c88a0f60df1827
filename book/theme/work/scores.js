// Adds the state of the saved work to the table of labs.

import { dateAndTime, plural, t } from "../book/messages.js";
import { bookUrl, element } from "../book/page.js";
import { labOfLink, labsWithProgress, progressOf, renderProgress } from "../book/progress.js";
import { isDrill, questionOfReview } from "../engine/edition.js";
import { shapeOfWork } from "../lab/shapes.js";
import { courseLinks } from "./lab-table.js";

/** @import { Host } from "../lab/connection" */
/** @import { Head } from "../lab/storage.js" */

const LATEST_COUNT = 4;

/** @param {string} drill */
const drillTitle = (drill) => t("Drill {number}", { number: drill.replace("drill-", "") });

/** @param {string} lab @param {Host} host */
export function titleOf(lab, host) {
  if (!lab) return t("Playground");
  if (shapeOfWork(lab)) return `${t("Playground")} (${shapeOfWork(lab)})`;
  if (isDrill(lab) && host.canRun(lab)) return drillTitle(lab);
  if (questionOfReview(lab) && host.canRun(lab)) return t("Review question");
  return courseLinks()
    .find((link) => labOfLink(link) === lab)
    ?.querySelector(".title")?.textContent;
}

/** Repeats the rows of the labs that the reader has worked on last, because the table may have them far down. */
export function latestWork() {
  const changedAt = (/** @type {Element} */ link) => progressOf(labOfLink(link))?.changed ?? 0;
  const links = [...document.querySelectorAll(".course li a")].filter((link) => changedAt(link) > 0);
  if (links.length === 0) return "";
  links.sort((one, other) => changedAt(other) - changedAt(one));
  const rows = links.slice(0, LATEST_COUNT).map((link) => element("li", {}, link.cloneNode(true)));
  return element("ol", { class: "session", "aria-label": t("Your latest work") }, ...rows);
}

export function drillsSection() {
  const label = element("p", { class: "label" }, t("Drills"));
  return element("section", { class: "session work-drills", hidden: "" }, label, element("ol", {}));
}

/** @param {string} drill */
function drillRow(drill) {
  const href = new URL(`drills.html?drill=${drill.replace("drill-", "")}`, bookUrl).href;
  const cost = element("span", { class: "cost" }, element("span", { class: "points" }));
  const parts = [element("span", { class: "mark" }), element("span", { class: "title" }, drillTitle(drill)), cost];
  return element("li", {}, element("a", { href, "data-lab": drill }, ...parts));
}

/**
 * Shows the state of each lab in the table, and returns a notice if something is wrong.
 * @param {Map<string, Head> | undefined} labs @param {HTMLElement} drills @param {string} student
 */
export function showLabs(labs, drills, student) {
  if (!labs) return element("p", { class: "notice failed" }, t("The browser does not let this page save data."));
  const rows = [...new Set([...labs.keys(), ...labsWithProgress()])].filter(isDrill).sort().map(drillRow);
  if (rows.length !== drills.querySelectorAll("li").length) drills.querySelector("ol")?.replaceChildren(...rows);
  drills.hidden = rows.length === 0;
  renderProgress();
  let gone = 0;
  for (const link of document.querySelectorAll(".course li a")) {
    const head = labs.get(labOfLink(link));
    const progress = progressOf(labOfLink(link));
    if (progress && !head) gone += 1;
    link.querySelector(".work-state")?.remove();
    link.querySelector(".cost")?.before(element("span", { class: "work-state" }, ...describe(head, progress, student)));
  }
  if (gone === 0) return "";
  const text = plural(
    "The work on {count} lab is no longer in this browser. Restore a backup, or do the lab again.",
    "The work on {count} labs is no longer in this browser. Restore a backup, or do the labs again.",
    gone,
  );
  return element("p", { class: "notice warning" }, text);
}

/** @param {Head | undefined} head @param {ReturnType<typeof progressOf>} progress @param {string} student */
function describe(head, progress, student) {
  /** @param {string} text */
  const warning = (text) => element("span", { class: "badge warning" }, text);
  if (!head) return progress ? [warning(t("Work is gone"))] : [];
  const { summary } = head;
  const isOfOther = student && summary?.student && summary.student !== student;
  return [
    progress?.isOfLostWork ? warning(t("Score of lost work")) : "",
    isOfOther ? warning(t("Student ID: {id}", { id: summary.student })) : "",
    summary ? t("Saved {time}", { time: dateAndTime(new Date(summary.savedAt)) }) : "",
  ];
}
