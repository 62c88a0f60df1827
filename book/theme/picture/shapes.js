// Draws single parts of the picture as SVG, each around its own centre.

import { t } from "../book/messages.js";
import { nameOf, shortPodName, stateOf } from "./captions.js";
import { instanceOf, kindOf } from "./frames.js";

/** @typedef {import("./frames.js").Part} Part */
/** @typedef {{width: number, height: number}} Size */

const CLOUD = "M7 19a4.5 4.5 0 01-.5-9 6 6 0 0111.5 1 4 4 0 010 8z";

/** @type {Record<string, string>} Paths on a grid of 24 by 24. */
const ICONS = {
  client: "M3 5h18v14H3zM7 10l3 2-3 2M12.5 15H17",
  apiServer: "M12 2.5l7.5 3.6 1.9 8.2-5.2 6.5H7.8l-5.2-6.5 1.9-8.2zM12 9a3 3 0 100 6 3 3 0 000-6",
  etcd: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  controllerManager: "M20 11a8 8 0 00-14.5-3.5M5 3v5h5M4 13a8 8 0 0014.5 3.5M19 21v-5h-5",
  scheduler: "M3 12h6c4 0 3-6 7-6h5M9 12c4 0 3 6 7 6h5M18 3l3 3-3 3M18 15l3 3-3 3",
  program: "M8 7l-5 5 5 5M16 7l5 5-5 5M13.5 5l-3 14",
  cloudControllerManager: CLOUD,
  cloud: CLOUD,
  pod: "M12 2.5l8.5 4.7v9.6L12 21.5l-8.5-4.7V7.2zM3.5 7.2L12 12l8.5-4.8M12 12v9.5",
  leader: "M4 18L3 7l5.5 4L12 5l3.5 6L21 7l-1 11z",
  fault: "M13 3L5 14h6l-1 7 8-11h-6z",
};

/**
 * Creates an SVG element. Children that are strings become text, never markup.
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {(Node | string | false | undefined)[]} children
 */
export function shape(tag, attributes = {}, ...children) {
  const created = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, `${value}`);
  for (const child of children) if (child) created.append(child);
  return created;
}

/** @type {(size: Size, radius: number) => SVGElement} */
export const outline = ({ width, height }, radius) =>
  shape("rect", { class: "outline", x: -width / 2, y: -height / 2, width, height, rx: radius });

/** @type {(name: string, x: number, y: number, size: number) => SVGElement} */
const symbol = (name, x, y, size) =>
  shape("path", {
    class: "symbol",
    d: ICONS[name],
    transform: `translate(${x - size / 2} ${y - size / 2}) scale(${size / 24})`,
  });

/**
 * Estimates the width of a text.
 * @param {string} text
 * @param {number} fontSize
 */
export function widthOf(text, fontSize) {
  const em = (/** @type {string} */ letter) => (letter > "\u2e80" ? 0.92 : " .·filrt".includes(letter) ? 0.33 : 0.63);
  return [...text].reduce((sum, letter) => sum + em(letter), 0) * fontSize;
}

/**
 * Writes a line of text. One that is too long gets a smaller font, and then loses its middle.
 * @param {string} style
 * @param {string} text
 * @param {{x: number, y: number, size: number, room: number}} place
 */
export function caption(style, text, { x, y, size, room }) {
  const fitted = Math.max(size * 0.82, Math.min(size, room / widthOf(text, 1)));
  const kept = Math.floor((text.length * (room + 1)) / widthOf(text, fitted));
  const tail = Math.min(5, kept >> 1);
  const shown = text === "" || kept >= text.length ? text : `${text.slice(0, kept - tail - 1)}…${text.slice(-tail)}`;
  // The reader's font may be wider than the estimate.
  const width = widthOf(shown, fitted);
  const limit = width > room * 0.9 && { textLength: Math.min(width, room), lengthAdjust: "spacingAndGlyphs" };
  return shape("text", { class: style, x, y: y + fitted * 0.35, "font-size": fitted.toFixed(1), ...limit }, shown);
}

/** @type {(name: string, x: number, y: number) => SVGElement} */
const badge = (name, x, y) =>
  shape("g", { class: `sign is-${name}` }, shape("circle", { cx: x, cy: y, r: 11 }), symbol(name, x, y, 14));

/**
 * Draws a client, an etcd member, or a program of the control plane.
 * @param {Size} size
 * @param {{id: string, part: Part, name: string, agent?: string, hasFault: boolean}} view
 */
export function drawComponent(size, { id, part, name, agent, hasFault }) {
  const { width, height } = size;
  const isLarge = width >= 140 && height >= 54;
  const hasIcon = width >= 124 || kindOf(id) === "client";
  const x = -width / 2 + (hasIcon ? (isLarge ? 44 : 37) : 10);
  const [room, detail] = [width / 2 - x - 6, agent ?? stateOf(id, part)];
  return [
    outline(size, 10),
    hasIcon && symbol(kindOf(id), -width / 2 + (isLarge ? 23 : 20), 0, isLarge ? 24 : 20),
    caption("name", name, { x, y: detail ? -9 : 0, size: 15, room }),
    caption("detail", detail, { x, y: 10, size: 12.5, room }),
    part.role === "leader" && badge("leader", width / 2 - 8, -height / 2 + 1),
    hasFault && badge("fault", -width / 2 + 4, -height / 2 + 1),
  ];
}

/**
 * Draws a kubelet, a kube-proxy or a plugin within its node.
 * @param {Size} size
 * @param {{id: string}} view
 */
export function drawAgent(size, { id }) {
  const kind = kindOf(id);
  const name = { kubelet: "kubelet", kubeProxy: "kube-proxy", devicePlugin: "GPU" }[kind] ?? kind.toUpperCase();
  return [outline(size, 6), caption("name centred", name, { x: 0, y: 0, size: 12.5, room: size.width - 8 })];
}

/**
 * Draws a node, or the place of the pods without one.
 * @param {Size} size
 * @param {{id: string, part: Part, hasFault: boolean}} view
 */
export function drawNode(size, { id, part, hasFault }) {
  const [left, top] = [-size.width / 2, -size.height / 2];
  const status = (part.status ?? "").replace("Ready,SchedulingDisabled", "Ready, cordoned").replace(/^Ready, /, "");
  const statusWidth = Math.min(size.width * 0.46, widthOf(status, 12));
  const name = id === "node/" ? nameOf(id) : instanceOf(id);
  return [
    outline(size, 12),
    caption("name", name, { x: left + 10, y: top + 20, size: 15, room: size.width - 22 - statusWidth }),
    caption(`status is-${toneOf(status)}`, status, { x: -left - 10, y: top + 20, size: 12, room: statusWidth + 1 }),
    hasFault && badge("fault", left + 4, top + 1),
  ];
}

/**
 * @param {Size} size
 * @param {{id: string, part: Part}} view
 */
export function drawPod(size, { id, part }) {
  const { width, height } = size;
  if (width < 60) return [outline(size, 6), symbol("pod", 0, 0, height - 4)];
  const [x, hasStatus] = [-width / 2 + (height > 30 ? 31 : 24), height > 30];
  const room = width / 2 - x - 3;
  return [
    outline(size, 7),
    symbol("pod", (x - width / 2) / 2, 0, hasStatus ? 19 : 14),
    caption("name", shortPodName(id), { x, y: hasStatus ? -7 : 0, size: 12.5, room }),
    hasStatus && caption("detail", part.status ?? "", { x, y: 8, size: 11.5, room }),
  ];
}

/**
 * Draws the frame of the control plane, or of the API servers.
 * @param {string} id
 * @param {import("./layout.js").Box | undefined} box
 */
export function drawGroup(id, box) {
  if (!box) return [];
  const place = { x: 14 - box.width / 2, y: 16 - box.height / 2, size: 12, room: 200 };
  const title = id === "plane" && caption("detail", t("Control plane"), place);
  return [shape("g", { class: `${id}-group`, transform: `translate(${box.x} ${box.y})` }, outline(box, 15), title)];
}

/**
 * Returns the colour for the status of a pod or a node.
 * @param {string} status
 */
export function toneOf(status) {
  if (status === "Running" || status === "Ready") return "good";
  if (["Terminating", "Completed", "Succeeded", ""].includes(status)) return "idle";
  return /^(Pending|ContainerCreating|PodInitializing|cordoned)$/.test(status) ? "waiting" : "bad";
}
