// The table of the causes that the reader has repaired, by topic. The engine counts them from the reader's record.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { askToday, hasHistory, lastReply } from "../work/ask-today.js";
import { messageOf } from "./controls.js";
import { topicTitle } from "./drill-topics.js";

/** @typedef {import("./protocol").TodayReply["drills"]} Rows */

const RESULTS = /** @type {const} */ (["repaired", "failed", "unseen"]);

/** Creates a table that is brought up to date whenever it is unfolded. @param {{ isOpen: boolean }} options */
export function drillResults({ isOpen }) {
  const content = element("div", {});
  const details = element("details", {}, element("summary", {}, t("Your results by topic")), content);
  const refresh = async () => {
    if (!details.open) return;
    const stored = lastReply()?.drills;
    content.replaceChildren(stored ? table(stored) : note(t("One moment…")));
    try {
      const reply = await askToday();
      content.replaceChildren(reply ? table(reply.drills) : note(t("You have not tried a drill yet.")));
    } catch (error) {
      if (!stored) content.replaceChildren(note(messageOf(error)));
    }
  };
  details.addEventListener("toggle", refresh);
  addEventListener("pageshow", ({ persisted }) => persisted && refresh());
  details.open = isOpen && hasHistory();
  return details;
}

/** @param {string} text */
const note = (text) => element("p", { class: "muted" }, text);

/** @param {Rows} rows */
function table(rows) {
  const titles = [t("Topic"), t("Causes"), t("Repaired"), t("Failed"), t("Not seen")];
  const head = element("thead", {}, element("tr", {}, ...titles.map((title) => element("th", {}, title))));
  return element("table", {}, head, element("tbody", {}, ...rows.map(topicRow)));
}

/** @param {Rows[number]} row */
function topicRow(row) {
  const parts = RESULTS.map((result) => element("span", { class: result, style: `flex: ${row[result]}` }));
  const counts = RESULTS.map((result) => String(row[result]));
  const cells = [topicTitle(row.topic), element("span", { class: "drill-bar" }, ...parts), ...counts];
  return element("tr", {}, ...cells.map((cell) => element("td", {}, cell)));
}
