// The dialog that lists the attempts and commands of a lab, newest first, and returns to any of them.

import { dateAndTime, language, localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, openDialog } from "./controls.js";

/** @import { HistoryView } from "./protocol" */

/**
 * @typedef {import("./connection").Request<"undo" | "redo" | "return" | "resetTask">} Move
 * @typedef {HistoryView["attempts"][number]} Attempt
 * @typedef {Attempt["entries"][number]} Entry
 */

/** @param {HistoryView} history @param {(request: Move) => void} onMove */
export function showHistory(history, onMove) {
  /** @param {Move} request */
  const move = (request) => {
    dialog.close();
    onMove(request);
  };
  const attempts = history.attempts.toReversed().map((attempt) => attemptSection(attempt, history, move));
  const list = element("div", { class: "lab-attempts" }, ...attempts);
  list.addEventListener("keydown", (event) => moveFocus(list, event));
  const advice = history.canReturn
    ? t("Choose a line to return to the moment after it. Your later work stays in this list.")
    : t("This exam has no undo. Only your last work is graded.");
  const dialog = openDialog(t("History"), element("p", {}, advice), list);
  dialog.classList.add("lab-history");
  if (history.canReturn && history.redo) {
    // A narrow bar has no room for this button.
    const label = t("Redo: {action}", { action: localized(history.redo) });
    list.after(button(label, () => move({ verb: "redo" }), "lab-history-redo", "redo"));
  }
  /** @type {HTMLElement | null} */ (list.querySelector("[aria-current]"))?.focus();
}

/** @param {Attempt} attempt @param {HistoryView} history @param {(request: Move) => void} move */
function attemptSection({ number, points, entries }, history, move) {
  const summary = element(
    "summary",
    {},
    element("strong", {}, t("Attempt {number}", { number })),
    element("span", { class: "what" }, new Date(entries[0].at).toLocaleDateString(language, { dateStyle: "medium" })),
    entries.some(({ counts }) => counts) ? countsBadge() : "",
    score(points, history),
  );
  const rows = element("ol", {});
  const section = element("details", {}, summary, rows);
  // A history can have thousands of entries, so an attempt gets its rows when it is opened.
  const fill = () => {
    if (!section.open || rows.hasChildNodes()) return;
    for (const entry of entries) rows.prepend(element("li", {}, entryRow(entry, history, move)));
  };
  section.addEventListener("toggle", fill);
  section.open = entries.some(({ isCurrent, counts }) => isCurrent || counts);
  fill();
  return section;
}

/** @param {Entry} entry @param {HistoryView} history @param {(request: Move) => void} move */
function entryRow({ id, at, kind, label, points, isCurrent, counts, isUndone }, history, move) {
  const date = new Date(at);
  const time = date.toLocaleTimeString(language, { timeStyle: "short", hourCycle: "h23" });
  const row = element(
    "button",
    // Tab leaves a long list at once, and the arrow keys move within it.
    { type: "button", tabindex: isCurrent ? "0" : "-1" },
    element("time", { datetime: at, title: dateAndTime(date) }, time),
    element("span", { class: "what", "data-kind": kind, title: localized(label) }, localized(label)),
    isUndone ? element("span", { class: "badge" }, t("Undone")) : "",
    isCurrent ? element("span", { class: "badge accent" }, t("You are here")) : "",
    counts ? countsBadge() : "",
    score(points, history),
  );
  if (isCurrent) row.setAttribute("aria-current", "step");
  if (history.canReturn && !isCurrent) row.addEventListener("click", () => move({ verb: "return", to: id }));
  else row.setAttribute("aria-disabled", "true");
  return row;
}

const countsBadge = () => element("span", { class: "badge passed" }, t("Counts"));

/** An exam and the playground have no points. @param {number | null} points @param {HistoryView} history */
function score(points, { pointsMax }) {
  if (pointsMax === null) return "";
  if (points === null) return element("span", { class: "points" });
  const unit = element("span", { class: "visually-hidden" }, t(" points"));
  return element("span", { class: "points" }, `${points} / ${pointsMax}`, unit);
}

/** @param {HTMLElement} list @param {KeyboardEvent} event */
function moveFocus(list, event) {
  const rows = /** @type {HTMLElement[]} */ ([...list.querySelectorAll("summary, [open] button")]);
  const index = rows.indexOf(/** @type {HTMLElement} */ (event.target));
  const next = { ArrowUp: index - 1, ArrowDown: index + 1, Home: 0, End: rows.length - 1 }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  rows[next]?.focus();
}
