// Explains one grade, to its student and on the wall.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { prose } from "../lab/controls.js";

/** @import { Cell, Feedback, ItemFeedback } from "./protocol" */

/** @type {Record<Cell["status"], string>} */
export const STATUS_WORDS = {
  graded: "",
  overridden: "",
  refused: t("Refused"),
  absent: t("No work"),
  notDue: t("Not due yet"),
  pending: t("Not graded yet"),
  excused: t("Excused"),
};

/** @param {Feedback} feedback */
export function describeFeedback({ score, parts, notes, adjustment, missed, written, passed }) {
  /** @param {string} title @param {string} points @param {[string, string | null][]} facts */
  const card = (title, points, facts) =>
    element(
      "section",
      {},
      element("h4", {}, element("span", {}, ...prose(title)), element("span", { class: "muted" }, points)),
      element(
        "dl",
        {},
        ...facts.flatMap(([name, text]) => (text ? [element("dt", {}, name), element("dd", {}, text)] : [])),
      ),
    );
  const checks = missed.map(({ title, points, expected, found, hint }) =>
    card(title, points, [
      [t("Expected"), expected],
      [t("Found"), found],
      [t("Advice"), hint],
    ]),
  );
  /** @param {{ items: ItemFeedback[], comment: string }} mark @returns {[string, string][]} */
  const reasons = ({ items, comment }) => [
    ...items.map(({ points, text }) => /** @type {[string, string]} */ ([points, text])),
    [t("Comment"), comment],
  ];
  const answers = written.map((mark) =>
    card(mark.question, mark.points, [[t("Answer", { context: "noun" }), mark.answer], ...reasons(mark)]),
  );
  const byHand = adjustment ? [card(t("The whole submission"), adjustment.points, reasons(adjustment))] : [];
  const passes = passed.map(({ title, points }) =>
    element("li", {}, element("span", {}, ...prose(title)), element("span", { class: "muted" }, points)),
  );
  /** @param {string} title @param {Node[]} content */
  const part = (title, content) => (content.length > 0 ? [element("h3", {}, title), ...content] : []);
  return element(
    "div",
    { class: "class-feedback" },
    element("p", { class: "class-score" }, score),
    element("p", {}, parts.join(" ")),
    ...notes.map((note) => element("p", { class: "notice warning" }, note)),
    ...part(t("Your instructor's marks"), byHand),
    ...part(t("Checks that did not pass"), checks),
    ...part(t("Written answers"), answers),
    ...part(t("Checks that passed"), passes.length > 0 ? [element("ul", { class: "class-list" }, ...passes)] : []),
  );
}
