// Decides what is written on a card, for each level of detail.

import { t } from "../../book/messages.js";
import { toneOf } from "../shapes.js";
import { contentLines, STATUS_LETTERS_MAX } from "./contents.js";
import { nameIn, problemOf } from "./words.js";

/** @import { ApplicationGraph, Card, CardPod, Relation } from "../../lab/protocol" */

/** From the least to the most: a dot for each pod, their names, containers, ReplicaSets or Jobs, and labels and keys. */
export const DETAILS = /** @type {const} */ (["dots", "names", "containers", "owners", "fields"]);

/** @typedef {(typeof DETAILS)[number]} Detail */

/**
 * @typedef {object} Line
 * @property {"field" | "note" | "pod" | "problem" | "container" | "aside" | "volume" | "mount"} style
 * @property {string} text
 * @property {string} [value] Stands at the end of the line.
 * @property {string} [tone]
 */

/**
 * @typedef {object} Face
 * @property {string} kind
 * @property {string} summary
 * @property {string} tone Of the summary.
 * @property {string[]} dots The tone of each pod.
 * @property {Line[]} lines
 */

const LISTED_MAX = 8;
const DOTS_MAX = 6;
const PROBLEMS_MAX = 2;

/** The API server adds these labels to a Job. They are wider than a card, and say no more than its name. */
const JOB_LABEL = /^(batch\.kubernetes\.io\/)?(controller-uid|job-name)=/;

/** @type {(card: Card, graph: ApplicationGraph, detail: Detail, width: number) => Face} */
export function faceOf(card, { relations }, detail, width) {
  const kind = card.kind === "PersistentVolumeClaim" ? "PVC" : card.kind;
  if (card.isMissing) {
    return { kind, summary: kind === "Pod" ? t("no match") : t("missing"), tone: "bad", dots: [], lines: [] };
  }
  const problems = problemLines(relations.filter(({ from }) => from === card.id));
  const fields = fieldLines(card, detail);
  const contents = includes(detail, "containers") ? contentLines(card, width) : [];
  if (kind === "Pod") {
    const status = card.pods[0]?.status ?? "";
    const tone = toneOf(status);
    const isShort = status.length <= STATUS_LETTERS_MAX;
    const lines = [...fields, ...(isShort ? [] : longStatusLines(status, contents)), ...contents, ...problems];
    return { kind, summary: isShort ? status : "", tone, dots: [], lines };
  }
  const isListed = detail !== "dots" && card.podCount <= LISTED_MAX;
  const pods = isListed ? podLines(card, detail, contents) : [...statusLines(card.pods), ...contents];
  return {
    kind,
    summary: card.summary,
    tone: summaryTone(card),
    dots: isListed ? [] : dotsOf(card.pods),
    lines: [...fields, ...pods, ...problems],
  };
}

/** @type {(detail: Detail, part: Detail) => boolean} */
const includes = (detail, part) => DETAILS.indexOf(detail) >= DETAILS.indexOf(part);

/** A pod does not repeat the status of a container below it. @type {(status: string, contents: Line[]) => Line[]} */
function longStatusLines(status, contents) {
  if (contents.some(({ text }) => text === status)) return [];
  return [{ style: "problem", text: status, tone: toneOf(status) }];
}

/** @type {(card: Card, detail: Detail) => Line[]} */
function fieldLines({ fields }, detail) {
  const main = fields.selector ?? fields.host ?? fields.externalName ?? fields.schedule;
  const labels = fields.labels?.split(",").filter((label) => !JOB_LABEL.test(label));
  const further = labels?.join(",") ?? fields.keys ?? fields.storage;
  const text = detail === "fields" ? (main ?? further) : main;
  return text ? [{ style: "field", text }] : [];
}

/** @param {Card} card */
function summaryTone({ kind, summary }) {
  if (kind === "Service" || summary === "0/0") return "idle";
  const [actual, desired] = summary.split("/");
  return summary === "Bound" || Number(actual) >= Number(desired) ? "good" : "waiting";
}

/** If there are too many pods, those that run give way. @param {CardPod[]} pods */
function dotsOf(pods) {
  const tones = pods.map(({ status }) => toneOf(status));
  return tones.sort((one, other) => Number(other === "good") - Number(one === "good")).slice(-DOTS_MAX);
}

/** @type {(card: Card, detail: Detail, contents: Line[]) => Line[]} */
function podLines({ name: workload, pods, contents: described }, detail, contents) {
  if (pods.length === 0) return contents;
  return pods.flatMap(({ name, status, owner }, index) => {
    const inside = name === described?.pod ? contents : [];
    const suffix = name.slice(name.lastIndexOf("-") + 1);
    const isOrdinal = /^\d{1,3}$/.test(suffix);
    const text = isOrdinal || !name.startsWith(`${workload}-`) ? name : `…${suffix}`;
    const tone = toneOf(status);
    /** @type {Line[]} */
    const lines = [];
    if (includes(detail, "owners") && owner && owner !== pods[index - 1]?.owner) {
      lines.push({ style: "note", text: owner.replace(` ${workload}-`, " …") });
    }
    if (status.length <= STATUS_LETTERS_MAX) lines.push({ style: "pod", text, value: status, tone });
    else lines.push({ style: "pod", text, tone }, ...longStatusLines(status, inside));
    return [...lines, ...inside];
  });
}

/** Names the statuses that a dot alone does not explain. @type {(pods: CardPod[]) => Line[]} */
function statusLines(pods) {
  const statuses = [...new Set(pods.map(({ status }) => status))];
  const notable = statuses.filter((status) => toneOf(status) === "bad" || status === "Pending");
  return notable.slice(0, PROBLEMS_MAX).map((text) => ({ style: "problem", text, tone: toneOf(text) }));
}

/** A missing object has its own card, which says so. @type {(relations: Relation[]) => Line[]} */
function problemLines(relations) {
  /** @type {Line[]} */
  const lines = [];
  for (const { kind, to, problem } of relations) {
    if (!problem || problem.type === "notFound" || problem.type === "noPod") continue;
    const text = kind === "calls" ? `${problemOf(problem)} · ${nameIn(to)}` : problemOf(problem);
    if (lines.every((line) => line.text !== text)) lines.push({ style: "problem", text, tone: "bad" });
  }
  return lines.slice(0, PROBLEMS_MAX);
}
