// Fits a cluster into a box. Text never shrinks: a smaller box gets a denser arrangement instead.

import { AGENT_ROWS, instanceOf } from "./frames.js";
import { clamp, placeCompactPlane, placeLine, placeRing, placeWidePlane } from "./plane.js";
import { POD_LINE, POD_WIDTH_MIN } from "./pods.js";

/** @typedef {import("./frames.js").Roster} Roster */
/** @typedef {[number, number]} Point */

/**
 * @typedef {object} Box
 * @property {number} x Of the centre, like `y`.
 * @property {number} y
 * @property {number} width
 * @property {number} height
 * @property {number} [head] The height of the line with a node's name.
 * @property {boolean} [isPlain] Whether it has no icon, like its neighbours.
 * @property {boolean} [isReplica] Whether a group around it shows its name.
 */

/** @typedef {{kind: string, box: Box, title?: [x: number, y: number, room: number]}} Group A frame around parts. */

/**
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {number} scale Pixels for each unit of the layout, at least 1.
 * @property {"wide" | "compact" | "ring"} shape
 * @property {Map<string, Box>} boxes By id. `node/` holds unscheduled pods. A kind's name stands for all its replicas.
 * @property {Group[]} groups
 * @property {Map<string, Box>} podAreas By the name of the node.
 * @property {Roster} roster
 */

/** The sizes of the nodes. `links` is the space above them, `card` their least width, and `line` a pod's least height. */
const ROOMY = { links: 38, margin: 14, gap: 12, card: 122, head: 36, agent: 30, padding: 6, line: 22 };
const MEDIUM = { links: 28, margin: 6, gap: 8, card: 122, head: 26, agent: 22, padding: 4, line: 18 };
const TIGHT = { links: 12, margin: 3, gap: 4, card: 88, head: 17, agent: 14, padding: 2, line: POD_LINE.least };

/** From the roomiest to the densest. Without `row`, the control plane is wide. */
const ARRANGEMENTS = [
  { widthMin: 660, cards: ROOMY },
  { widthMin: 660, cards: MEDIUM },
  { widthMin: 560, row: 54, cards: ROOMY },
  { row: 42, cards: MEDIUM },
  { row: 40, cards: { ...TIGHT, links: 24 } },
  { row: 22, cards: { ...TIGHT, links: 22 } },
  { row: 20, cards: TIGHT },
];

const [WIDTH_MIN, WIDTH_MAX] = [280, 1000];
/** A box that exceeds this in both directions enlarges the picture. */
const NATURAL = { width: 760, height: 480 };
const CARD_MAX = 216;
/** A node with more pods than this gets another column for them. */
const LINES_MAX = 10;

/**
 * Returns the roomiest layout that fits and has a line for each pod, else the densest one. Only a box that is too small
 * even for that is exceeded.
 * @param {Roster} roster
 * @param {{width: number, height: number}} room In pixels.
 * @returns {Layout}
 */
export function layOut(roster, room) {
  const scale = Math.max(1, Math.min(room.width / NATURAL.width, room.height / NATURAL.height));
  const [width, height] = [clamp(Math.floor(room.width / scale), WIDTH_MIN, WIDTH_MAX), room.height / scale];
  /** @type {() => Layout} */
  const empty = () => ({
    width,
    height,
    scale,
    shape: "ring",
    boxes: new Map(),
    groups: [],
    podAreas: new Map(),
    roster,
  });
  let layout = empty();
  if (roster.ids.apiServer.length === 0) return Object.assign(layout, { height: placeRing(layout, height) });
  for (const { row, cards } of ARRANGEMENTS.filter(({ widthMin = 0 }) => width >= widthMin)) {
    layout = empty();
    const above = row ? placeCompactPlane(layout, row, cards.margin) : placeWidePlane(layout);
    if (placeNodes(layout, above, cards) && layout.height <= height + 0.01) break;
  }
  return layout;
}

/**
 * Places the nodes within the layout's height, and sets the height to what they take. Returns whether each pod has a line.
 * @param {Layout} layout
 * @param {number} above The lower edge of the control plane.
 * @param {typeof ROOMY} sizes
 */
function placeNodes(layout, above, sizes) {
  const { width, roster } = layout;
  const { links, margin, gap, card } = sizes;
  const unscheduled = roster.pods[""] ? ["node/"] : [];
  const count = unscheduled.length + roster.ids.node.length;
  const rowCount = Math.ceil(count / Math.floor((width - 2 * margin + gap) / (card + gap)));
  // The first row is next to the API server, so the nodes have priority for it.
  const nodes = rowCount > 1 ? [...roster.ids.node, ...unscheduled] : [...unscheduled, ...roster.ids.node];
  const perRow = Math.ceil(nodes.length / rowCount);
  const rows = Array.from({ length: rowCount }, (_, index) => nodes.slice(index * perRow, (index + 1) * perRow));
  const heads = rows.map((row) => Math.max(...row.map((id) => headOf(roster, id, sizes))));
  const forPods = layout.height - above - links - margin + gap - sumOf(heads.map((head) => head + sizes.padding + gap));
  const linesMax = clamp(Math.floor(forPods / rowCount / sizes.line), 1, LINES_MAX);
  const shares = rows.map((row) => shareRow(layout, row, linesMax, sizes));
  const lines = sumOf(shares.map((share) => share.lines));
  const pitch = Math.min(forPods / lines, shares.every(({ lines }) => lines <= 4) ? POD_LINE.full : POD_LINE.plain);
  const hasLines = nodes.length === 0 || pitch >= sizes.line;
  // If not even one line fits, the picture scrolls anyway, and may as well show the names.
  const crowded = forPods / rowCount >= POD_LINE.least ? forPods / rowCount : 6 * POD_LINE.least;
  let top = above + links;
  layout.height = above + margin;
  rows.forEach((row, index) => {
    const { widths, lines } = shares[index];
    const height = heads[index] + sizes.padding + (hasLines ? lines * pitch : crowded);
    let left = (width - sumOf(widths) - gap * (row.length - 1)) / 2;
    row.forEach((id, column) => {
      placeNode(
        layout,
        id,
        { x: left + widths[column] / 2, y: top + height / 2, width: widths[column], height },
        sizes,
      );
      left += widths[column] + gap;
    });
    layout.height = top + height + margin;
    top += height + gap;
  });
  return hasLines;
}

/** @type {(numbers: number[]) => number} */
const sumOf = (numbers) => numbers.reduce((sum, number) => sum + number, 0);

/**
 * Divides the width of a row by the columns of pods that its nodes need, and returns the lines of the fullest node.
 * @param {Layout} layout
 * @param {string[]} row
 * @param {number} linesMax
 * @param {typeof ROOMY} sizes
 */
function shareRow({ width, roster }, row, linesMax, { margin, gap, card, padding }) {
  // Most pods are unscheduled only for a moment, so they get no more room than those of a node.
  const busiest = Math.max(4, ...roster.ids.node.map((id) => roster.pods[instanceOf(id)] ?? 0));
  const counts = row.map((id) =>
    clamp(roster.pods[instanceOf(id)] ?? 0, 1, id === "node/" ? Math.min(busiest, linesMax) : Infinity),
  );
  const columns = counts.map((count) => Math.ceil(count / linesMax));
  const spare = width - 2 * margin + gap - row.length * (card + gap);
  const weights = columns.map((count) => count - 0.6);
  const widths = columns.map((count, i) => Math.min(count * CARD_MAX, card + (spare * weights[i]) / sumOf(weights)));
  const fitting = widths.map((width, i) => clamp(Math.floor((width - 2 * padding) / POD_WIDTH_MIN), 1, columns[i]));
  return { widths, lines: Math.max(...counts.map((count, i) => Math.ceil(count / fitting[i]))) };
}

/** @type {(roster: Roster, id: string, sizes: typeof ROOMY) => number} The space above the pods of a node. */
const headOf = (roster, id, { head, agent }) => head + agentRows(roster, id).length * agent;

/** @type {(layout: Layout, id: string, box: Box, sizes: typeof ROOMY) => void} */
function placeNode(layout, id, box, sizes) {
  const { head, agent, padding } = sizes;
  const [top, width] = [box.y - box.height / 2, box.width - 2 * padding];
  layout.boxes.set(id, { ...box, head });
  agentRows(layout.roster, id).forEach((agents, line) => {
    const [y, pitch] = [top + head + (line + 0.5) * agent, width / agents.length];
    placeLine(layout, agents, { x: box.x, y, width: pitch - 2, height: agent - (agent < 20 ? 1 : 4) }, [pitch, 0]);
  });
  const above = headOf(layout.roster, id, sizes);
  const height = box.height - above - padding;
  layout.podAreas.set(instanceOf(id), { x: box.x, y: top + above + height / 2, width, height });
}

/**
 * Returns the ids of the components within a node, in rows.
 * @param {Roster} roster
 * @param {string} node
 */
function agentRows(roster, node) {
  const rows = AGENT_ROWS.map((kinds) =>
    kinds.flatMap((kind) => roster.ids[kind].filter((id) => instanceOf(id) === instanceOf(node))),
  );
  return rows.filter((row) => row.length > 0);
}
