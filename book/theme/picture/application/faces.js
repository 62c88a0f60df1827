// Decides what is written on a card, for each level of detail.

import { t } from "../../book/messages.js";
import { toneOf } from "../shapes.js";
import { nameIn, problemOf } from "./words.js";

/** @import { ApplicationGraph, Card, CardPod, Relation } from "../../lab/protocol" */

/** From the least to the most: a dot for each pod, their names, their ReplicaSets or Jobs, and labels and keys. */
export const DETAILS = /** @type {const} */ (["dots", "names", "owners", "fields"]);

/** @typedef {(typeof DETAILS)[number]} Detail */
/** @typedef {{style: "field" | "note" | "pod" | "problem", text: string, value?: string, tone?: string}} Line */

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
/** A longer status needs a line of its own. */
const STATUS_LETTERS_MAX = 11;

/** @type {(card: Card, graph: ApplicationGraph, detail: Detail) => Face} */
export function faceOf(card, { relations }, detail) {
  const kind = card.kind === "PersistentVolumeClaim" ? "PVC" : card.kind;
  if (card.isMissing) {
    return { kind, summary: kind === "Pod" ? t("no match") : t("missing"), tone: "bad", dots: [], lines: [] };
  }
  const problems = problemLines(relations.filter(({ from }) => from === card.id));
  const fields = fieldLines(card, detail);
  if (kind === "Pod") {
    const status = card.pods[0]?.status ?? "";
    const tone = toneOf(status);
    if (status.length <= STATUS_LETTERS_MAX)
      return { kind, summary: status, tone, dots: [], lines: [...fields, ...problems] };
    return {
      kind,
      summary: "",
      tone,
      dots: [],
      lines: [...fields, { style: "problem", text: status, tone }, ...problems],
    };
  }
  const isListed = detail !== "dots" && card.podCount <= LISTED_MAX;
  return {
    kind,
    summary: card.summary,
    tone: summaryTone(card),
    dots: isListed ? [] : dotsOf(card.pods),
    lines: [...fields, ...(isListed ? podLines(card, detail) : statusLines(card.pods)), ...problems],
  };
}

/** @type {(card: Card, detail: Detail) => Line[]} */
function fieldLines({ fields }, detail) {
  const main = fields.selector ?? fields.host ?? fields.externalName ?? fields.schedule;
  const further = fields.labels ?? fields.keys ?? fields.storage;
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

/** @type {(card: Card, detail: Detail) => Line[]} */
function podLines({ name: workload, pods }, detail) {
  return pods.flatMap(({ name, status, owner }, index) => {
    const suffix = name.slice(name.lastIndexOf("-") + 1);
    const isOrdinal = /^\d{1,3}$/.test(suffix);
    const text = isOrdinal || !name.startsWith(`${workload}-`) ? name : `…${suffix}`;
    const tone = toneOf(status);
    /** @type {Line[]} */
    const lines = [];
    if (detail !== "names" && owner && owner !== pods[index - 1]?.owner) {
      lines.push({ style: "note", text: owner.replace(` ${workload}-`, " …") });
    }
    if (status.length <= STATUS_LETTERS_MAX) lines.push({ style: "pod", text, value: status, tone });
    else lines.push({ style: "pod", text, tone }, { style: "problem", text: status, tone });
    return lines;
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
