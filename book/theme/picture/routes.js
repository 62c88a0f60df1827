// Routes the links and the messages between the parts of a layout.

import { AGENTS, instanceOf, kindOf } from "./frames.js";
import { clamp } from "./plane.js";

/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./layout.js").Point} Point */
/** @typedef {[Point, Point, Point, Point]} Curve A cubic Bézier curve. */

/**
 * Returns the pairs of components that are linked.
 * @param {Layout} layout
 */
export function linksOf({ roster: { ids, etcdClients }, shape }) {
  const peers = ids.etcd.flatMap((member, index) => ids.etcd.slice(index + 1).map((other) => [member, other]));
  if (shape === "ring") return peers;
  const clients = ids.client.map((id) => [id, etcdClients.includes(id) ? "etcd" : "apiServer"]);
  const others = [
    ids.controllerManager,
    ids.scheduler,
    ids.program,
    ids.cloudControllerManager,
    ids.etcd,
    ids.node,
  ].flat();
  const clouds = ids.cloud.flatMap((cloud) => ids.cloudControllerManager.map((id) => [id, cloud]));
  return [...peers, ...clients, ...clouds, ...others.map((id) => [id, "apiServer"])];
}

/**
 * Returns the curve from one part to another. `apiServer` and `etcd` stand for all replicas.
 * @param {Layout} layout
 * @param {string} from
 * @param {string} to
 * @returns {Curve | undefined}
 */
export function route(layout, from, to) {
  const [start, end] = [port(layout, from, to), port(layout, to, from)];
  if (!start || !end) return undefined;
  const [dx, dy] = [Math.abs(end.point[0] - start.point[0]), Math.abs(end.point[1] - start.point[1])];
  const alignment = start.normal[0] * end.normal[0] + start.normal[1] * end.normal[1];
  /** @type {(port: {point: Point, normal: Point}) => Point} */
  const control = ({ point: [x, y], normal: [nx, ny] }) => {
    const arc = Math.min(46, 12 + (dx + dy) / 5) * (layout.shape === "compact" ? 0.7 : 1);
    const reach = alignment > 0.5 ? arc : Math.hypot(nx * dx, ny * dy) * (alignment < -0.5 ? 0.5 : 1);
    return [x + nx * reach, y + ny * reach];
  };
  return [start.point, control(start), control(end), end.point];
}

/**
 * Returns the point at which the link to `other` leaves a part, and its direction.
 * @param {Layout} layout
 * @param {string} id
 * @param {string} other
 * @returns {{point: Point, normal: Point} | undefined}
 */
function port({ boxes, shape }, id, other) {
  const outer = (/** @type {string} */ id) => (AGENTS.includes(kindOf(id)) ? `node/${instanceOf(id)}` : id);
  const kind = (/** @type {string} */ id) => (id === "apiServer" || id === "etcd" ? id : kindOf(outer(id)));
  const [own, far] = [boxes.get(outer(id)), boxes.get(outer(other))];
  if (!own || !far || own === far) return undefined;
  if (shape === "ring") {
    const length = Math.hypot(far.x - own.x, far.y - own.y);
    const [nx, ny] = [(far.x - own.x) / length, (far.y - own.y) / length];
    const reach = Math.min(own.width / 2 / Math.abs(nx), own.height / 2 / Math.abs(ny));
    return { point: [own.x + nx * reach, own.y + ny * reach], normal: [nx, ny] };
  }
  const [nx, ny] = side(kind(id), kind(other), shape === "compact");
  // A link ends at the box around the replicas, unless it comes from the side of a stack or connects two of them.
  const isShared = shape === "compact" ? kind(id) !== kind(other) : ny !== 0;
  const box = (isShared && boxes.get(kind(id))) || own;
  const spread = (/** @type {number} */ distance, /** @type {number} */ size) =>
    kind(id) === "apiServer" ? clamp(distance * 0.3, -size * 0.35, size * 0.35) : 0;
  const x = box.x + (nx ? (nx * box.width) / 2 : spread((far.x - box.x) / 2, box.width));
  return { point: [x, box.y + (ny ? (ny * box.height) / 2 : spread(far.y - box.y, box.height))], normal: [nx, ny] };
}

/**
 * Returns the side of a part that faces another kind of part.
 * @param {string} kind
 * @param {string} other
 * @param {boolean} isCompact
 * @returns {Point}
 */
function side(kind, other, isCompact) {
  if (kind === "cloud" || other === "cloud") return isCompact ? [-1, 0] : [0, kind === "cloud" ? 1 : -1];
  if (kind === "client") return isCompact ? [other === "etcd" ? 1 : -1, 0] : [0, 1];
  if (other === "client") return isCompact ? [1, 0] : [0, -1];
  if (kind === "etcd" && other === "etcd") return isCompact ? [0, 1] : [1, 0];
  if (kind === "etcd") return [-1, 0];
  if (kind !== "apiServer") return kind === "node" ? [0, -1] : [1, 0];
  if (other === "etcd") return [1, 0];
  return other === "node" ? [0, 1] : [-1, 0];
}

/**
 * @param {Curve} curve
 * @param {number} t From 0 to 1.
 * @returns {Point}
 */
export function pointOn([a, b, c, d], t) {
  const u = 1 - t;
  const along = (/** @type {0 | 1} */ axis) =>
    u ** 3 * a[axis] + 3 * u * u * t * b[axis] + 3 * u * t * t * c[axis] + t ** 3 * d[axis];
  return [along(0), along(1)];
}
