// Translates the topics of drills. Counterpart: `engine/kit/practice/src/topic.rs`.

import { t } from "../book/messages.js";

const TITLES = new Map([
  ["control-plane", t("control-plane", { context: "topic of drills" })],
  ["network", t("network", { context: "topic of drills" })],
  ["nodes", t("nodes", { context: "topic of drills" })],
  ["scheduling", t("scheduling", { context: "topic of drills" })],
  ["security", t("security", { context: "topic of drills" })],
  ["storage", t("storage", { context: "topic of drills" })],
  ["workloads", t("workloads", { context: "topic of drills" })],
]);

/** A course's own topics keep their names. @param {string} topic */
export const topicTitle = (topic) => TITLES.get(topic) ?? topic;
