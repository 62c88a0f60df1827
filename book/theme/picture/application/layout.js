// Places the cards of an application on a grid, without a browser. Nothing is scaled down: in a narrow box, tiers share a
// column, and in a low one, pods become dots. A graph that is still too high scrolls.

import { isAboutContainers } from "./contents.js";
import { DETAILS, faceOf } from "./faces.js";
import { sectionsOf, TIER } from "./rows.js";

/** @import { ApplicationGraph, Card } from "../../lab/protocol" */
/** @import { Detail, Face } from "./faces.js" */
/** @import { Member, Section } from "./rows.js" */

/**
 * @typedef {object} Place
 * @property {Card} card
 * @property {Face} face
 * @property {number} column
 * @property {number} x The left edge.
 * @property {number} y The top edge.
 * @property {number} width
 * @property {number} height
 * @property {number} channel A height above the card's row at which a link can cross all columns.
 */

/**
 * @typedef {object} Layout
 * @property {Map<string, Place>} places By id, in reading order.
 * @property {{namespace: string, y: number, height: number}[]} bands
 * @property {Grid} grid
 * @property {number} width
 * @property {number} height
 */

/** @typedef {{columnOf: number[], count: number, cardWidth: number, gutter: number}} Grid `columnOf` is by tier. */

/** application.css has the same heights. */
export const HEAD_HEIGHT = 36;
const LINE_HEIGHT = 16;
const LINES_PADDING = 4;

export const MARGIN = 18;
const CARD_WIDTH = { least: 128, most: 220 };
const GUTTER = { least: 32, most: 64 };
const BAND = { head: 12, foot: 7, gap: 10 };
const ROW_GAP = 12;
/** Between the cards of one cell. */
const STACK_GAP = 5;
/** Between a card and the one below it, if an arrow leads there. */
export const ARROW_GAP = 26;

/** The column of each tier, from the widest arrangement to the narrowest. */
const FOLDS = [
  [0, 1, 2, 3],
  [0, 0, 1, 2],
  [0, 0, 1, 1],
  [0, 0, 0, 0],
];

/**
 * Returns the most detailed layout that fits, or else the densest. Containers stay if they are the graph's subject.
 * @param {ApplicationGraph} graph
 * @param {{width: number, height: number}} room
 * @param {Layout} [earlier]
 */
export function layOut(graph, room, earlier) {
  const sections = sectionsOf(graph, [...(earlier?.places.keys() ?? [])]);
  const grid = gridOf(sections, room.width);
  const [densest, ...others] = DETAILS.slice(isAboutContainers(graph) ? DETAILS.indexOf("containers") : 0);
  let layout = arrange(graph, sections, grid, densest);
  for (const detail of others) {
    const fuller = arrange(graph, sections, grid, detail);
    if (fuller.height > room.height) break;
    layout = fuller;
  }
  return layout;
}

/** @type {(sections: Section[], width: number) => Grid} */
function gridOf(sections, width) {
  const inner = width - 2 * MARGIN;
  const fitting = Math.max(1, Math.floor((inner + GUTTER.least) / (CARD_WIDTH.least + GUTTER.least)));
  const tiers = sections.flatMap(({ rows, loose }) => [...rows.flat(), ...loose]).map(({ tier }) => tier);
  const usedBy = (/** @type {number[]} */ fold) => [...new Set(tiers.map((tier) => fold[tier]))].sort();
  const fold = FOLDS.find((fold) => usedBy(fold).length <= fitting) ?? FOLDS[0];
  const used = usedBy(fold);
  const count = Math.max(1, used.length, ...sections.map(({ loose }) => Math.min(fitting, loose.length)));
  const cardWidth = Math.floor(Math.min(CARD_WIDTH.most, (inner - (count - 1) * GUTTER.least) / count));
  const gutter = Math.floor(Math.min(GUTTER.most, (inner - count * cardWidth) / Math.max(1, count - 1)));
  return { columnOf: fold.map((column) => used.indexOf(column)), count, cardWidth, gutter };
}

/**
 * Returns the cards of a section by row and column. A card without links takes a free cell of its column, or else one in
 * the rows at the end.
 * @type {(section: Section, grid: Grid) => Card[][][]}
 */
function cellsOf({ rows, loose }, { columnOf, count }) {
  const spread = (/** @type {Member[]} */ row) => {
    const members = [...row].sort((one, other) => one.tier - other.tier);
    return Array.from({ length: count }, (_, column) =>
      members.filter(({ tier }) => columnOf[tier] === column).map(({ card }) => card),
    );
  };
  const cells = rows.flatMap((row) => {
    const entries = row.filter(({ tier, card }) => tier === TIER.entry || card.kind === "DNS");
    const rest = row.filter((member) => !entries.includes(member));
    const isFolded = columnOf[TIER.entry] === columnOf[TIER.service];
    if (!isFolded || entries.length === 0 || rest.length === 0) return [spread(row)];
    // With the entries in a row above, a Service stays level with its workload.
    const above = spread([]);
    for (const [index, { card }] of entries.entries()) above[index % count].push(card);
    return [above, spread(rest)];
  });
  const linkedRows = cells.length;
  for (const member of loose) {
    const candidates = [...cells.map((row) => row[columnOf[member.tier]]), ...cells.slice(linkedRows).flat()];
    const free = candidates.find((cell) => cell.length === 0);
    if (free) free.push(member.card);
    else cells.push(spread([member]));
  }
  return cells;
}

/** @type {(graph: ApplicationGraph, sections: Section[], grid: Grid, detail: Detail) => Layout} */
function arrange(graph, sections, grid, detail) {
  const { count, cardWidth, gutter } = grid;
  const width = 2 * MARGIN + count * cardWidth + (count - 1) * gutter;
  /** @type {Layout} */
  const layout = { places: new Map(), bands: [], grid, width, height: 0 };

  /** @type {(upper?: Card, lower?: Card) => boolean} */
  const isLinked = (upper, lower) => graph.relations.some(({ from, to }) => from === upper?.id && to === lower?.id);

  /** Places the cards of a cell, and returns its lower edge. @type {(cell: Card[], column: number, top: number) => number} */
  const stack = (cell, column, top) => {
    const x = MARGIN + column * (cardWidth + gutter);
    let y = top;
    for (const [index, card] of cell.entries()) {
      if (index > 0) y += isLinked(cell[index - 1], card) ? ARROW_GAP : STACK_GAP;
      const face = faceOf(card, graph, detail, cardWidth);
      const height = HEAD_HEIGHT + (face.lines.length > 0 ? face.lines.length * LINE_HEIGHT + LINES_PADDING : 0);
      layout.places.set(card.id, { card, face, column, x, y, width: cardWidth, height, channel: top - ROW_GAP / 2 });
      y += height;
    }
    return y;
  };

  for (const section of sections) {
    const y = layout.height + BAND.gap;
    let top = y + BAND.head;
    const rows = cellsOf(section, grid);
    for (const [index, row] of rows.entries()) {
      const hasArrow = row.some((cell, column) => isLinked(rows[index - 1]?.[column].at(-1), cell[0]));
      if (hasArrow) top += ARROW_GAP - ROW_GAP;
      top = Math.max(...row.map((cell, column) => stack(cell, column, top))) + ROW_GAP;
    }
    layout.height = top - ROW_GAP + BAND.foot;
    layout.bands.push({ namespace: section.namespace, y, height: layout.height - y });
  }
  layout.height += BAND.gap / 2;
  return layout;
}
