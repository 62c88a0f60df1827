// Places the parts of a cluster, and routes the links between them. A cluster with an API server is a star around it.
// etcd alone is a ring.

import { AGENT_ROWS, AGENTS, instanceOf, kindOf } from "./frames.js";

/** @typedef {import("./frames.js").Roster} Roster */
/** @typedef {[number, number]} Point */
/** @typedef {[Point, Point, Point, Point]} Curve A cubic Bézier curve. */
/** @typedef {{x: number, y: number, width: number, height: number}} Box `x` and `y` are its centre. */

/**
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {"wide" | "narrow" | "ring"} shape
 * @property {Map<string, Box>} boxes By id. `node/` holds unscheduled pods. A kind's name stands for all its replicas.
 * @property {Roster} roster
 */

const NARROW = 360;
const MARGIN = 14;
/** The space above the pods of a node. */
const NODE_HEAD = 72;
const AGENT_PITCH = 30;

/** @type {(value: number, least: number, most: number) => number} */
const clamp = (value, least, most) => Math.min(most, Math.max(least, value));

/**
 * @param {Roster} roster
 * @param {number} available The width of the page, in pixels.
 */
export function layOut(roster, available) {
  const isNarrow = available < 500;
  const width = isNarrow ? NARROW : clamp(Math.round(available / 20) * 20, 680, 900);
  /** @type {Layout} */
  const layout = { width, height: 0, shape: isNarrow ? "narrow" : "wide", boxes: new Map(), roster };
  if (roster.ids.apiServer.length === 0) placeRing(layout);
  else placeNodes(layout, isNarrow ? placeNarrowPlane(layout) : placeWidePlane(layout));
  return layout;
}

/**
 * Places boxes in a row or a column around the centre of `box`, and returns a box around them.
 * @param {Layout} layout
 * @param {string[]} ids
 * @param {Box} box
 * @param {Point} pitch
 */
function placeLine(layout, ids, box, [dx, dy]) {
  ids.forEach((id, index) => {
    const offset = index - (ids.length - 1) / 2;
    layout.boxes.set(id, { ...box, x: box.x + offset * dx, y: box.y + offset * dy });
  });
  const [gaps, padding] = [ids.length - 1, ids.length > 1 ? 10 : 0];
  return { ...box, width: box.width + gaps * dx + padding, height: box.height + gaps * dy + padding };
}

/** @param {Layout} layout */
function placeRing(layout) {
  const { width, roster } = layout;
  const { client, etcd } = roster.ids;
  const isNarrow = layout.shape === "narrow";
  const [rx, ry] = etcd.length < 2 ? [0, 0] : isNarrow ? [120, 105] : [width * 0.19, 116];
  const angles = etcd.map((_, index) => (isNarrow ? Math.PI / 2 : 0) + ((index + 1) * 2 * Math.PI) / etcd.length);
  const ys = angles.map((angle) => Math.sin(angle) * ry);
  const top = (isNarrow ? 170 : 76) - Math.min(...ys);
  etcd.forEach((id, index) => {
    const x = width * (isNarrow ? 0.5 : 0.65) + Math.cos(angles[index]) * rx;
    layout.boxes.set(id, { x, y: top + ys[index], width: isNarrow ? 122 : 176, height: 64 });
  });
  layout.height = top + Math.max(...ys) + (isNarrow ? 50 : 76);
  const clients = {
    x: isNarrow ? width / 2 : width * 0.13,
    y: isNarrow ? 38 : top,
    width: isNarrow ? 108 : 130,
    height: 46,
  };
  placeLine(layout, client, clients, isNarrow ? [116, 0] : [0, 62]);
  layout.shape = "ring";
}

/**
 * Places the clients above the control plane, and returns its lower edge.
 * @param {Layout} layout
 */
function placeWidePlane(layout) {
  const { width, boxes, roster } = layout;
  const { client, etcd, apiServer, controllerManager, scheduler, cloudControllerManager, cloud } = roster.ids;
  const programs = [...cloudControllerManager, ...controllerManager, ...scheduler, ...roster.ids.program];
  const [programHeight, programPitch] = programs.length > 3 ? [44, 50] : [54, 70];
  const height = Math.max(programs.length * programPitch + 36, Math.max(etcd.length, apiServer.length) * 64 + 50);
  const [top, side] = [92, Math.max(182, width * 0.225)];
  const y = top + height / 2 + 9;
  const inset = programs.length > 0 ? 0 : side / 2 + MARGIN;
  boxes.set("plane", { x: width / 2, y: top + height / 2, width: width - 2 * (MARGIN + inset), height });
  placeLine(layout, programs, { x: 2 * MARGIN + side / 2, y, width: side, height: programHeight }, [0, programPitch]);
  const server = { x: width / 2 + 8 - inset, y, width: width * 0.185, height: apiServer.length > 1 ? 54 : 76 };
  boxes.set("apiServer", placeLine(layout, apiServer, server, [0, 64]));
  const x = width - inset - 2 * MARGIN - 76 - (etcd.length > 1 ? 26 : 0);
  boxes.set("etcd", placeLine(layout, etcd, { x, y, width: 152, height: 54 }, [0, 64]));
  const ofEtcd = client.filter((id) => roster.etcdClients.includes(id)).slice(0, 1);
  const box = { x: server.x, y: 36, width: 124, height: 42 };
  placeLine(
    layout,
    client.filter((id) => !ofEtcd.includes(id)),
    box,
    [136, 0],
  );
  placeLine(layout, cloud, { ...box, x: 2 * MARGIN + box.width / 2 }, [0, 0]);
  placeLine(layout, ofEtcd, { ...box, x }, [0, 0]);
  return top + height;
}

/**
 * Puts the controller managers, schedulers and programs below the API servers. Their links run down the middle.
 * @param {Layout} layout
 */
function placeNarrowPlane(layout) {
  const { boxes, roster } = layout;
  const { client, etcd, apiServer, controllerManager, scheduler, cloudControllerManager, cloud } = roster.ids;
  placeLine(layout, client, { x: client.length > 1 ? NARROW / 2 : 104, y: 28, width: 108, height: 40 }, [116, 0]);
  const [top, upper] = [74, Math.max(etcd.length, apiServer.length) * 56];
  const y = top + 30 + upper / 2;
  boxes.set("apiServer", placeLine(layout, apiServer, { x: 104, y, width: 184, height: 48 }, [0, 56]));
  boxes.set("etcd", placeLine(layout, etcd, { x: 287, y, width: 106, height: 48 }, [0, 56]));
  const [left, right] = [[...controllerManager], [...scheduler]];
  for (const id of roster.ids.program) (left.length <= right.length ? left : right).push(id);
  const lower = Math.max(left.length, right.length) * 54;
  const program = { y: y + upper / 2 + 20 + lower / 2, width: 152, height: 48 };
  placeLine(layout, left, { ...program, x: 88 }, [0, 54]);
  placeLine(layout, right, { ...program, x: NARROW - 88 }, [0, 54]);
  const height = 38 + upper + (lower > 0 ? 20 + lower : 0) + cloud.length * 54;
  boxes.set("plane", { x: NARROW / 2, y: top + height / 2, width: NARROW - 8, height });
  placeLine(layout, cloudControllerManager, { ...program, x: 88, y: top + height - 35 }, [0, 0]);
  placeLine(layout, cloud, { ...program, x: 88, y: top + height + 40, height: 40 }, [0, 0]);
  return top + height + cloud.length * 60;
}

/**
 * @param {Layout} layout
 * @param {number} above The lower edge of the control plane.
 */
function placeNodes(layout, above) {
  const { width, boxes, roster } = layout;
  const isNarrow = layout.shape === "narrow";
  const nodes = [...roster.ids.node];
  if (roster.pods[""]) nodes.splice(isNarrow ? nodes.length : 0, 0, "node/");
  const perRow = isNarrow ? 2 : Math.ceil(nodes.length / Math.ceil(nodes.length / Math.floor(width / 134)));
  const gap = isNarrow ? 28 : 12;
  const card = isNarrow ? 162 : Math.min(216, (width - 2 * MARGIN + gap) / perRow - gap);
  layout.height = above + (isNarrow ? 4 : MARGIN);
  for (let first = 0; first < nodes.length; first += perRow) {
    const row = nodes.slice(first, first + perRow);
    const height = Math.max(...row.map((id) => podGrid(layout, id, card).bottom));
    const y = layout.height + (isNarrow ? 14 : first === 0 ? 38 : 6) + height / 2;
    row.forEach((id, index) => {
      const x = width / 2 + (index - ((isNarrow ? 2 : row.length) - 1) / 2) * (card + gap);
      boxes.set(id, { x, y, width: card, height });
      agentRows(roster, id).forEach((agents, line) => {
        const pitch = (card - 12) / agents.length;
        const agent = { x, y: y - height / 2 + 51 + line * AGENT_PITCH, width: pitch - 4, height: 26 };
        placeLine(layout, agents, agent, [pitch, 0]);
      });
    });
    layout.height = y + height / 2 + (isNarrow ? 4 : MARGIN);
  }
}

/**
 * Returns the ids of the components within a node. The first row is there even if it is empty.
 * @param {Layout["roster"]} roster
 * @param {string} node
 */
function agentRows(roster, node) {
  const rows = AGENT_ROWS.map((kinds) =>
    kinds.flatMap((kind) => roster.ids[kind].filter((id) => instanceOf(id) === instanceOf(node))),
  );
  return rows.filter((row, index) => index === 0 || row.length > 0);
}

/**
 * The more pods a node has, the less of each is shown: name and status, the name, or only an icon.
 * @param {Layout} layout
 * @param {string} node
 * @param {number} card The width of the node.
 */
function podGrid(layout, node, card) {
  const most = layout.roster.pods[instanceOf(node)] ?? 0;
  const pitch = most <= 4 ? 38 : most <= 7 ? 24 : most <= 40 ? 26 : 14;
  const columns = most <= 7 ? 1 : Math.floor((card - 12) / pitch);
  const top = node === "node/" ? 38 : NODE_HEAD + (agentRows(layout.roster, node).length - 1) * AGENT_PITCH;
  return { top, pitch, columns, bottom: top + Math.max(1, Math.ceil(most / columns)) * pitch + 6 };
}

/**
 * @param {Layout} layout
 * @param {string} node
 * @param {number} index
 * @returns {Box | undefined}
 */
export function podBox(layout, node, index) {
  const card = layout.boxes.get(`node/${node}`);
  if (!card) return undefined;
  const { top, pitch, columns } = podGrid(layout, `node/${node}`, card.width);
  const width = (card.width - 12) / columns;
  const x = card.x - card.width / 2 + 6 + ((index % columns) + 0.5) * width;
  const y = card.y - card.height / 2 + top + (Math.floor(index / columns) + 0.5) * pitch;
  return { x, y, width: width - (columns > 1 ? 0 : 4), height: pitch - (columns > 1 ? 0 : 4) };
}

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
    const arc = Math.min(46, 12 + (dx + dy) / 5) * (layout.shape === "narrow" ? 0.5 : 1);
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
  const [nx, ny] = side(kind(id), kind(other), shape === "narrow" ? Math.sign(NARROW / 2 - own.x) : 0);
  // Replicas are stacked, so a link from above or below ends at the stack.
  const box = (ny !== 0 && boxes.get(kind(id))) || own;
  const isCentred = shape === "narrow" && kind(id) === "apiServer" && ny > 0;
  const spread = (/** @type {number} */ distance, /** @type {number} */ size) =>
    kind(id) === "apiServer" ? clamp(distance * 0.3, 14 - size / 2, size / 2 - 14) : 0;
  const x = isCentred ? NARROW / 2 : box.x + (nx ? (nx * box.width) / 2 : spread((far.x - box.x) / 2, box.width));
  return { point: [x, box.y + (ny ? (ny * box.height) / 2 : spread(far.y - box.y, box.height))], normal: [nx, ny] };
}

/**
 * Returns the side of a part that faces another kind of part.
 * @param {string} kind
 * @param {string} other
 * @param {number} inward In a narrow layout, the direction of the middle. Otherwise 0.
 * @returns {Point}
 */
function side(kind, other, inward) {
  if (kind === "cloud") return [0, inward ? -1 : 1];
  if (other === "cloud") return [0, inward ? 1 : -1];
  if (kind === "client") return [0, 1];
  if (other === "client") return [0, -1];
  if (kind === "etcd") return [other === "etcd" ? 1 : -1, 0];
  if (kind !== "apiServer") return inward ? [inward, 0] : kind === "node" ? [0, -1] : [1, 0];
  if (other === "etcd") return [1, 0];
  return inward || other === "node" ? [0, 1] : [-1, 0];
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
