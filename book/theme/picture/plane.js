// Places the control plane and its clients. A cluster with an API server is a star around it. etcd alone is a ring.

import { REPLICATED } from "./frames.js";

/** @typedef {import("./layout.js").Box} Box */
/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./layout.js").Point} Point */

const MARGIN = 14;
/** The space for a link that connects two parts of one column. */
const ARC = 14;
const MEMBER_SIZES = [
  { width: 176, height: 64 },
  { width: 150, height: 46 },
  { width: 122, height: 46 },
  { width: 104, height: 34 },
  { width: 72, height: 22 },
];

/** @type {(value: number, least: number, most: number) => number} */
export const clamp = (value, least, most) => Math.min(most, Math.max(least, value));

/**
 * Places boxes in a row or a column around the centre of `box`, and returns a box around them.
 * @param {Layout} layout
 * @param {string[]} ids
 * @param {Box} box
 * @param {Point} pitch
 */
export function placeLine(layout, ids, box, [dx, dy]) {
  ids.forEach((id, index) => {
    const offset = index - (ids.length - 1) / 2;
    layout.boxes.set(id, { ...box, x: box.x + offset * dx, y: box.y + offset * dy });
  });
  const [gaps, padding] = [ids.length - 1, ids.length > 1 ? 10 : 0];
  return { ...box, width: box.width + gaps * dx + padding, height: box.height + gaps * dy + padding };
}

/**
 * Places the members of etcd, as large as the height allows, and returns the height that they take.
 * @param {Layout} layout
 * @param {number} available
 */
export function placeRing(layout, available) {
  const { width, boxes, roster } = layout;
  const { client, etcd } = roster.ids;
  // The clients are above the ring if it is narrow, and otherwise on its left.
  const isUpright = width < 500 && available > 280;
  const margin = available < 340 ? 12 : width < 500 ? 18 : 44;
  const [left, top] = isUpright ? [0, clamp(available - 230, 70, 120)] : [Math.min(width * 0.3, 220), 0];
  const angles = etcd.map((_, index) => (isUpright ? Math.PI / 2 : 0) + ((index + 1) * 2 * Math.PI) / etcd.length);
  /** Returns the positions along an axis, from 0 to 1. @param {(angle: number) => number} project */
  const positions = (project) => {
    const [least, most] = [Math.min(...angles.map(project)), Math.max(...angles.map(project))];
    return angles.map((angle) => (most - least < 0.01 ? 0.5 : (project(angle) - least) / (most - least)));
  };
  const [xs, ys] = [positions(Math.cos), positions(Math.sin)];
  /** @type {(size: {width: number, height: number}, room: number) => Box[]} */
  const members = ({ width: memberWidth, height }, room) => {
    const across = Math.min(width - left - 2 * margin - memberWidth, 80 * etcd.length + 20);
    const down = ys.includes(0) ? clamp(room - top - 2 * margin - height, 0, 40 * etcd.length + 80) : 0;
    const [x, y] = [(left + width) / 2, top + margin + height / 2];
    return xs.map((_, i) => ({ x: x + (xs[i] - 0.5) * across, y: y + ys[i] * down, width: memberWidth, height }));
  };
  /** @type {(a: Box, b: Box) => boolean} */
  const areApart = (a, b) => a === b || Math.abs(a.x - b.x) > a.width + 40 || Math.abs(a.y - b.y) > a.height + 28;
  const rings = MEMBER_SIZES.map((size) => members(size, available));
  const ring =
    rings.find((ring) => ring.every((a) => ring.every((b) => areApart(a, b)))) ??
    members(MEMBER_SIZES[MEMBER_SIZES.length - 1], Infinity);
  ring.forEach((box, index) => void boxes.set(etcd[index], box));
  const pitch = isUpright ? Math.min(116, width / client.length) : clamp(available / client.length - 4, 28, 62);
  const bottom = Math.max(0, ...ring.map(({ y, height }) => y + height / 2)) + margin;
  const height = Math.max(bottom, isUpright ? top : client.length * pitch + 8);
  const place = isUpright
    ? { x: width / 2, y: 30, width: pitch - 8, height: 40 }
    : { x: left * 0.45, y: height / 2, width: Math.min(130, left * 0.75), height: Math.min(46, pitch - 6) };
  placeLine(layout, client, place, isUpright ? [pitch, 0] : [0, pitch]);
  layout.shape = "ring";
  return height;
}

/**
 * Places the clients above the control plane, and returns its lower edge.
 * @param {Layout} layout
 */
export function placeWidePlane(layout) {
  const { width, boxes, roster } = layout;
  const { client, etcd, apiServer, controllerManager, scheduler, cloudControllerManager, cloud } = roster.ids;
  const programs = [...cloudControllerManager, ...controllerManager, ...scheduler, ...roster.ids.program];
  const [programHeight, programPitch] = programs.length > 3 ? [44, 50] : [54, 70];
  const height = Math.max(programs.length * programPitch + 36, Math.max(etcd.length, apiServer.length) * 64 + 50);
  const [top, side] = [92, Math.max(182, width * 0.225)];
  const y = top + height / 2 + 9;
  const inset = programs.length > 0 ? 0 : side / 2 + MARGIN;
  const plane = { x: width / 2, y: top + height / 2, width: width - 2 * (MARGIN + inset), height };
  layout.groups.push({ kind: "plane", box: plane, title: [MARGIN + inset + 14, top + 16, 200] });
  placeLine(layout, programs, { x: 2 * MARGIN + side / 2, y, width: side, height: programHeight }, [0, programPitch]);
  const server = { x: width / 2 + 8 - inset, y, width: width * 0.185, height: apiServer.length > 1 ? 54 : 76 };
  boxes.set("apiServer", placeLine(layout, apiServer, server, [0, 64]));
  if (apiServer.length > 1) layout.groups.push({ kind: "apiServer", box: boxes.get("apiServer") ?? server });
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
  layout.shape = "wide";
  return top + height;
}

/**
 * Places three columns, and returns their lower edge: the programs, the API server, and the clients above etcd. The
 * replicas of a component share one box.
 * @param {Layout} layout
 * @param {number} wanted The height of a row.
 * @param {number} margin
 */
export function placeCompactPlane(layout, wanted, margin) {
  const { ids, etcdClients } = layout.roster;
  const isReplicated = REPLICATED.some((kind) => ids[kind].length > 1);
  const row = isReplicated && layout.width < 560 ? Math.max(wanted, 36) : wanted;
  const padding = row < 30 ? 3 : row < 50 ? 6 : 10;
  const kinds = ["cloudControllerManager", "controllerManager", "scheduler"].filter((kind) => ids[kind].length > 0);
  const [left, right] = [
    [...ids.cloud, ...kinds, ...ids.program],
    [...ids.client, "etcd"],
  ];
  const [before, after] = [ids.cloud, etcdClients].map(
    (linked) => Math.max(margin, linked.length > 0 ? ARC : 0) + padding,
  );
  const inner = Math.min(layout.width, left.length > 0 ? 800 : 520) - before - after;
  const gap = clamp(inner * 0.12 - 18, 18, 64);
  const unit = left.length > 0 ? (inner - 2 * gap) / 3.35 : (inner - gap) / 2;
  const start = (layout.width - inner + before - after) / 2;
  const middle = start + (left.length > 0 ? 1.35 * unit + gap : 0);
  const bottom = margin + 1 + padding + Math.max(left.length, right.length) * (row + padding);
  /** @type {(column: string[], x: number, width: number) => void} */
  const placeColumn = (column, x, width) => {
    column.forEach((id, index) => {
      const y = bottom - (column.length - index) * (row + padding) + row / 2;
      // The clients keep their distance from the control plane.
      const inset = ids.client.includes(id) ? padding : 0;
      placeCell(layout, id, {
        x: x + width / 2,
        y: y - inset / 2,
        width,
        height: row - inset,
        isPlain: layout.width < 440,
      });
    });
  };
  /** @type {(rows: number, end: number) => Box} */
  const area = (rows, end) => {
    const height = rows * (row + padding) + padding;
    return { x: (start + end) / 2, y: bottom - height / 2, width: end - start + 2 * padding, height };
  };
  // The control plane has the shape of an L, because the clients are not a part of it.
  const upright = area(Math.max(2, left.length - ids.cloud.length), middle + unit);
  layout.groups.push(
    { kind: "corner", box: area(1, start + inner) },
    { kind: "corner", box: upright, title: [middle + 4, bottom - 2 * padding - 1.5 * row, unit - 4] },
  );
  placeColumn(left, start, 1.35 * unit);
  placeColumn(["apiServer"], middle, unit);
  placeColumn(right, middle + unit + gap, unit);
  layout.shape = "compact";
  return bottom;
}

/**
 * Places a part, or the replicas of a kind: beside their common name, or below it if the box is high enough.
 * @type {(layout: Layout, id: string, box: Box) => void}
 */
function placeCell(layout, id, box) {
  layout.boxes.set(id, box);
  const replicas = REPLICATED.includes(id) ? layout.roster.ids[id] : [];
  if (replicas.length < 2) return void placeLine(layout, replicas, box, [0, 0]);
  const [left, top, isFlat] = [box.x - box.width / 2, box.y - box.height / 2, box.height < 36];
  const pitch = isFlat ? Math.min(30, (box.width * 0.52) / replicas.length) : (box.width - 6) / replicas.length;
  const length = pitch * replicas.length;
  const place = isFlat
    ? { x: left + box.width - 2 - length / 2, y: box.y, height: box.height - 5 }
    : { x: box.x, y: top + box.height - 11, height: 16 };
  placeLine(layout, replicas, { ...place, width: pitch - 3, isReplica: true }, [pitch, 0]);
  const room = box.width - 12 - (isFlat ? length : 0);
  layout.groups.push({ kind: id, box, title: [left + 7, isFlat ? box.y : top + (box.height - 18) / 2, room] });
}
