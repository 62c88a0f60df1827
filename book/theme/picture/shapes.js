// Draws single parts of the picture as SVG, each around its own centre.

import { t } from "../book/messages.js";
import { nameOf, nameOfKind, stateOf } from "./captions.js";
import { instanceOf, kindOf } from "./frames.js";
import { FONT_MIN, fitsInto, shorten, widthOf } from "./labels.js";
import { hasPodIcon } from "./pods.js";

/** @typedef {import("./frames.js").Part} Part */
/** @typedef {Omit<import("./layout.js").Box, "x" | "y">} Size */

const CLOUD = "M7 19a4.5 4.5 0 01-.5-9 6 6 0 0111.5 1 4 4 0 010 8z";

/** @type {Record<string, string>} Paths on a grid of 24 by 24. */
export const ICONS = {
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
 * Writes a line of text. One that is too long gets a smaller font, and is then shortened.
 * @param {string} style
 * @param {string} text
 * @param {{x: number, y: number, size: number, room: number}} place
 */
export function caption(style, text, { x, y, size, room }) {
  const fitted = Math.max(FONT_MIN, Math.min(size, room / widthOf(text, 1)));
  const shown = shorten(text, room);
  // The reader's font may be wider than the estimate.
  const width = widthOf(shown, fitted);
  const limit = width > room * 0.9 && { textLength: Math.min(width, room), lengthAdjust: "spacingAndGlyphs" };
  return shape("text", { class: style, x, y: y + fitted * 0.35, "font-size": fitted.toFixed(1), ...limit }, shown);
}

/** @type {(name: string, x: number, y: number, r: number) => SVGElement} */
const badge = (name, x, y, r) =>
  shape("g", { class: `sign is-${name}` }, shape("circle", { cx: x, cy: y, r }), symbol(name, x, y, r * 1.25));

/**
 * Draws a client, an etcd member, or a program of the control plane.
 * @param {Size} size
 * @param {{id: string, part: Part, name: string, agent?: string, hasFault: boolean}} view
 */
export function drawComponent(size, { id, part, name, agent, hasFault }) {
  const { width, height, isPlain, isReplica } = size;
  const [radius, corner] = height < 44 ? [7, 2] : [11, 1];
  // The name of a replica's group is above it.
  const edge = isReplica ? height / 2 - corner : corner - height / 2;
  const signs = [
    part.role === "leader" && badge("leader", width / 2 - (isReplica ? 2 : 8), edge, radius),
    hasFault && badge("fault", (isReplica ? 2 : 4) - width / 2, edge, radius),
  ];
  if (isReplica) {
    const number = id.match(/\d+$/)?.[0] ?? instanceOf(id);
    return [outline(size, 4), caption("name centred", number, { x: 0, y: 0, size: FONT_MIN, room: width }), ...signs];
  }
  const icon = width >= 130 && height >= 54 ? 24 : height >= 34 ? 20 : 14;
  const [nameSize, detailSize, offset] = height >= 44 ? [15, 12.5, 9.5] : [height >= 34 ? 13 : 12, FONT_MIN, 7.5];
  const hasIcon = !isPlain && widthOf(name, nameSize - 1.5) < width - icon * 1.8 - 6;
  const x = -width / 2 + (hasIcon ? icon * 1.8 : 7);
  const [room, detail] = [width / 2 - x - (hasIcon ? 8 : 5), agent ?? stateOf(id, part)];
  // A flat box shows the state after the name, if there is room.
  const after = widthOf(name, nameSize) + 8;
  const place = height >= 34 ? { x, y: offset, room } : { x: x + after, y: 0, room: room - after };
  const state = fitsInto(detail, place.room) ? detail : detail.split(" · ")[0];
  return [
    outline(size, Math.min(10, height / 4)),
    hasIcon && symbol(kindOf(id), icon - width / 2, 0, icon),
    caption("name", name, { x, y: detail && height >= 34 ? -offset : 0, size: nameSize, room }),
    (height >= 34 || fitsInto(state, place.room)) && caption("detail", state, { ...place, size: detailSize }),
    ...signs,
  ];
}

/**
 * Draws a kubelet, a kube-proxy or a plugin within its node.
 * @param {Size} size
 * @param {{id: string}} view
 */
export function drawAgent(size, { id }) {
  const [kind, room] = [kindOf(id), size.width - (size.height > 20 ? 10 : 3)];
  const proxy = fitsInto("kube-proxy", room - 3) ? "kube-proxy" : "proxy";
  const name = { kubelet: "kubelet", kubeProxy: proxy, devicePlugin: "GPU" }[kind] ?? kind.toUpperCase();
  const place = { x: 0, y: 0, size: size.height > 20 ? 12.5 : FONT_MIN, room };
  return [outline(size, Math.min(6, size.height / 4)), caption("name centred", name, place)];
}

/**
 * Draws a node, or the place of the pods without one. If its name leaves no room for its status, a dot shows that.
 * @param {Size} size
 * @param {{id: string, part: Part, hasFault: boolean}} view
 */
export function drawNode(size, { id, part, hasFault }) {
  const { width, height, head = 0 } = size;
  const [nameSize, statusSize, padding] = head > 30 ? [15, 12, 10] : [head > 20 ? 13 : 12, FONT_MIN, 6];
  const [x, y] = [width / 2 - padding, head * 0.55 - height / 2];
  const status = (part.status ?? "").replace("SchedulingDisabled", " cordoned").replace(/^Ready, /, "");
  const name = id === "node/" ? nameOf(id) : instanceOf(id);
  const hasText = status === "" || fitsInto(`${name}  ${status}`, 2 * x - 6);
  const statusWidth = hasText ? Math.min(widthOf(status, statusSize), 2 * x - 4 - widthOf(name, FONT_MIN) * 0.92) : 8;
  const style = `status is-${toneOf(status)}`;
  return [
    outline(size, head / 3),
    caption("name", name, { x: -x, y, size: nameSize, room: 2 * x - 3 - Math.max(0, statusWidth) }),
    hasText
      ? status !== "" && caption(style, status, { x, y, size: statusSize, room: statusWidth })
      : shape("circle", { class: style, cx: x - 3, cy: y, r: 4 }),
    hasFault && badge("fault", 3 - width / 2, 1 - height / 2, head > 30 ? 11 : 7),
  ];
}

/**
 * @param {Size & {label: string}} size
 * @param {Part} part
 */
export function drawPod(size, part) {
  const { width, height, label } = size;
  if (!label) return [outline(size, 3)];
  const [hasStatus, hasIcon] = [height >= 30, hasPodIcon(size)];
  const x = -width / 2 + (hasIcon ? (hasStatus ? 30 : 22) : hasStatus ? 6 : 4);
  const room = width / 2 - x - (hasStatus ? 4 : 2);
  const nameSize = hasStatus || (hasIcon && height >= 19) ? 12.5 : FONT_MIN;
  return [
    outline(size, Math.min(7, height / 4)),
    hasIcon && symbol("pod", (x - width / 2) / 2, 0, hasStatus ? 19 : Math.min(14, height - 2)),
    caption("name", label, { x, y: hasStatus ? -7 : 0, size: nameSize, room }),
    hasStatus && caption("detail", part.status ?? "", { x, y: 8, size: 11.5, room }),
  ];
}

/**
 * Draws the frame of the control plane, or of a component's replicas.
 * @param {import("./layout.js").Group} group
 */
export function drawGroup({ kind, box, title }) {
  const frame = outline(box, Math.min(15, box.height / 5));
  frame.setAttribute("transform", `translate(${box.x} ${box.y})`);
  const [style, name] = nameOfKind(kind) ? ["name", nameOfKind(kind)] : ["detail", t("Control plane")];
  const heading = title && caption(style, name, { x: title[0], y: title[1], size: 12, room: title[2] });
  return shape("g", { class: `group ${kind}` }, frame, heading);
}

/**
 * Returns the colour for the status of a pod or a node.
 * @param {string} status
 */
export function toneOf(status) {
  if (status === "Running" || status === "Ready") return "good";
  if (["Terminating", "Completed", "Succeeded", ""].includes(status)) return "idle";
  return /^(Pending|SchedulingGated|ContainerCreating|PodInitializing|Init:\d+\/\d+|Waiting|cordoned)$/.test(status)
    ? "waiting"
    : "bad";
}
