// What the reader knows, by topic. A topic with misses unfolds, and links to the sections that teach them.

import { plural, t } from "../book/messages.js";
import { bookUrl, element } from "../book/page.js";
import { prose } from "../lab/controls.js";
import { dayOf, daysUntil } from "./days.js";
import { describeLab } from "./lab-table.js";
import { sectionLink } from "./parts.js";

/** @import { TodayReply } from "../lab/protocol" */
/** @typedef {TodayReply["topics"][number]} Topic */

/** The parts of a topic's bar. */
const PARTS = /** @type {const} */ ([
  ["known", t("Known")],
  ["improving", t("Improving")],
  ["weak", t("Needs work")],
  ["unseen", t("Not seen")],
]);

/** @type {Record<Topic["state"], string>} */
const STATES = { good: t("Known"), improving: t("Improving"), weak: t("Needs work"), new: t("Not started") };

/** @param {TodayReply} reply @param {Set<string>} unfolded The IDs of the topics that the reader has unfolded. */
export function knowledge({ topics, damaged }, unfolded) {
  const begun = topics.filter(({ state }) => state !== "new");
  const ahead = topics.filter(({ state }) => state === "new");
  const tiles = ahead.map(({ title, href }) => tile(title, href && new URL(href, bookUrl).href));
  const damage = damaged > 0 ? element("p", { class: "today-note" }, describeDamage(damaged)) : "";
  if (begun.length === 0) return [...emptyKnowledge(tiles), damage];
  return [
    heading(),
    element("ul", { class: "today-topics" }, ...begun.map((topic) => topicRow(topic, unfolded))),
    damage,
    tiles.length > 0 ? element("h3", {}, t("Still ahead")) : "",
    tiles.length > 0 ? element("ul", { class: "today-ahead" }, ...tiles) : "",
  ];
}

/** Without the engine, the topics are the sessions in the table of labs. */
export function emptyKnowledge(tiles = sessionTiles()) {
  const text = t("Each topic fills in as you work. Predictions, answers, hints, drills and exams all count.");
  return [heading(), element("p", { class: "today-note" }, text), element("ul", { class: "today-ahead" }, ...tiles)];
}

function sessionTiles() {
  const firstLabs = [...document.querySelectorAll(".course .session:not(.work-drills) li:first-child a")];
  return firstLabs.map((link) => {
    const { session, href } = describeLab(link);
    return tile(session, link.closest(".session")?.querySelector(".label a")?.getAttribute("href") ?? href);
  });
}

/** @param {string} title @param {string | null} href */
function tile(title, href) {
  const parts = [element("span", {}, ...prose(title)), element("span", { class: "today-bar" })];
  return element("li", {}, href ? element("a", { href }, ...parts) : element("span", {}, ...parts));
}

function heading() {
  const keys = PARTS.map(([part, label]) => element("span", {}, element("i", { class: part }), label));
  const legend = element("p", { class: "today-legend", "aria-hidden": "true" }, ...keys);
  return element("header", {}, element("h2", {}, t("What you know")), legend);
}

/** @param {Topic} topic @param {Set<string>} unfolded */
function topicRow(topic, unfolded) {
  const segments = PARTS.filter(([part]) => topic[part] > 0).map(([part]) =>
    element("i", { class: part, style: `flex: ${topic[part]}` }),
  );
  const counts = PARTS.map(([part, label]) => `${label}: ${topic[part]}`).join(", ");
  const cells = [
    element("span", { class: "name" }, ...prose(topic.title)),
    element("span", { class: "today-bar", role: "img", "aria-label": counts, title: counts }, ...segments),
    element("span", { class: `state ${topic.state}` }, STATES[topic.state]),
    element("span", { class: "count" }, describeMisses(topic.misses)),
  ];
  if (topic.misses.length === 0) return element("li", {}, element("div", { class: "row" }, ...cells));
  const misses = element("ul", { class: "today-misses" }, ...topic.misses.map(missRow));
  const details = element("details", {}, element("summary", { class: "row" }, ...cells), misses);
  details.open = unfolded.has(topic.id);
  details.addEventListener("toggle", () => (details.open ? unfolded.add(topic.id) : unfolded.delete(topic.id)));
  return element("li", {}, details);
}

/** @param {Topic["misses"]} misses */
function describeMisses(misses) {
  return misses.length > 0 ? plural("{count} to review", "{count} to review", misses.length) : "";
}

/** @param {Topic["misses"][number]} miss */
function missRow({ title, reason, due, section }) {
  const source = element("p", { class: "source" }, ...prose(reason), " ", section ? sectionLink(section) : "");
  const when = element("span", { class: daysUntil(due) <= 0 ? "when due" : "when" }, dayOf(due));
  return element("li", {}, element("div", {}, element("p", {}, ...prose(title)), source), when);
}

/** @param {number} count */
function describeDamage(count) {
  return plural(
    "{count} entry of your record cannot be read, and is left out here. Nothing was deleted.",
    "{count} entries of your record cannot be read, and are left out here. Nothing was deleted.",
    count,
  );
}
