// The lines of a card about the inside of a pod: its containers, and each volume with the containers that mount it.

import { plural, t } from "../../book/messages.js";
import { toneOf } from "../shapes.js";

/** @import { ApplicationGraph, Card, CardContainer, CardVolume } from "../../lab/protocol" */
/** @import { Line } from "./faces.js" */

const ROLES = { init: t("init container"), sidecar: t("sidecar"), main: "" };

/** A longer status, or a longer name and path of a mount, need two lines. */
export const STATUS_LETTERS_MAX = 11;
const MOUNT_LETTERS_MAX = 22;
/** A wide card has room for more letters. In pixels. */
const MOUNT = { padding: 34, letter: 6.5 };

/** Whether at least half of the workloads have several containers. @param {ApplicationGraph} graph */
export function isAboutContainers({ cards }) {
  const workloads = cards.flatMap(({ contents }) => contents ?? []);
  const shared = workloads.filter(({ containers }) => containers.length > 1);
  return shared.length > 0 && 2 * shared.length >= workloads.length;
}

/** A single container without volumes or restarts says no more than its pod. @type {(card: Card, width: number) => Line[]} */
export function contentLines({ contents }, width) {
  if (!contents) return [];
  const { containers, volumes } = contents;
  if (containers.length === 1 && volumes.length === 0 && containers[0].restarts === 0) return [];
  return [...containers.flatMap(containerLines), ...volumes.flatMap((volume) => volumeLines(volume, width))];
}

/** @type {(container: CardContainer) => Line[]} */
function containerLines({ name, role, status, restarts }) {
  const tone = toneOf(status);
  const isLong = status.length > STATUS_LETTERS_MAX;
  /** @type {Line[]} */
  const lines = [{ style: "container", text: name, value: isLong ? "" : status, tone }];
  if (ROLES[role]) lines.push({ style: "aside", text: ROLES[role] });
  if (isLong) lines.push({ style: "aside", text: status, tone });
  if (restarts > 0) lines.push({ style: "aside", text: restartsOf(restarts) });
  return lines;
}

/** @type {(volume: CardVolume, width: number) => Line[]} */
function volumeLines({ name, source, mounts }, width) {
  const lettersMax = Math.max(MOUNT_LETTERS_MAX, (width - MOUNT.padding) / MOUNT.letter);
  /** @type {Line[]} */
  const lines = [{ style: "volume", text: name, value: source === "persistentVolumeClaim" ? "PVC" : source }];
  for (const { container, path } of mounts) {
    const fits = container.length + path.length <= lettersMax;
    if (fits) lines.push({ style: "mount", text: container, value: path });
    else lines.push({ style: "mount", text: container }, { style: "mount", text: "", value: path });
  }
  if (mounts.length === 0) lines.push({ style: "mount", text: t("not mounted") });
  return lines;
}

/** @param {number} count */
const restartsOf = (count) => plural("{count} restart", "{count} restarts", count);

/** Such as `render (init container): Completed`. @param {CardContainer} container */
export function summaryOf({ name, role, status, restarts }) {
  const title = ROLES[role] ? `${name} (${ROLES[role]})` : name;
  const facts = [status, restarts > 0 ? restartsOf(restarts) : ""].filter(Boolean);
  return facts.length > 0 ? `${title}: ${facts.join(", ")}` : title;
}
