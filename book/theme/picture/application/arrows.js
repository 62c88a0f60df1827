// Routes the links of an application. They run in the gutters between columns and in the channels between rows, so none
// crosses a card.

import { ARROW_GAP, HEAD_HEIGHT, MARGIN } from "./layout.js";

/** @import { Relation } from "../../lab/protocol" */
/** @import { Layout, Place } from "./layout.js" */

/** @typedef {{x: number, y: number}} Point */
/** @typedef {{relation: Relation, points: Point[], mark: Point}} Arrow `mark` is the place for the sign of a broken link. */

/** A link that bends enters a card above or below the middle of its head, so that it does not join a straight one. */
const PORT_OFFSET = 10;
/** The distances of the lanes from the middle of a gutter, and from the cards in a margin. */
const LANES = { gutter: [-2, -7, 3, -12], margin: [10, 13] };

/**
 * Returns one arrow for each pair of cards, with the broken ones last. A broken link hides an intact one.
 * @type {(relations: Relation[], layout: Layout) => Arrow[]}
 */
export function arrowsOf(relations, layout) {
  /** @type {Map<string, Relation>} */
  const byPair = new Map();
  for (const relation of relations) {
    const pair = `${relation.from} ${relation.to}`;
    if (!byPair.get(pair)?.problem) byPair.set(pair, relation);
  }
  const router = new Router(layout);
  const arrows = [...byPair.values()].flatMap((relation) => {
    const from = layout.places.get(relation.from);
    const to = layout.places.get(relation.to);
    if (!from || !to) return [];
    const points = router.route(from, to, relation.kind);
    return [{ relation, points, mark: markOf(points) }];
  });
  return [...arrows.filter(({ relation }) => !relation.problem), ...arrows.filter(({ relation }) => relation.problem)];
}

/** Returns the middle of the longest segment, a little away from the tip. @type {(points: Point[]) => Point} */
function markOf(points) {
  const segments = points.slice(1).map((end, index) => ({ start: points[index], end }));
  const length = (/** @type {typeof segments[0]} */ { start, end }) => Math.hypot(end.x - start.x, end.y - start.y);
  const { start, end } = segments.reduce((longest, segment) => (length(segment) > length(longest) ? segment : longest));
  return { x: start.x + (end.x - start.x) * 0.4, y: start.y + (end.y - start.y) * 0.4 };
}

class Router {
  /** @type {{gutter: number, x: number, top: number, bottom: number, trunk: Place}[]} */
  #taken = [];
  #layout;

  /** @param {Layout} layout */
  constructor(layout) {
    this.#layout = layout;
  }

  /** @type {(from: Place, to: Place, kind: Relation["kind"]) => Point[]} */
  route(from, to, kind) {
    if (this.#isRightAbove(from, to)) {
      const x = from.x + from.width / 2;
      return [
        { x, y: from.y + from.height },
        { x, y: to.y },
      ];
    }
    // A link within a column passes on its outer side.
    const leavesRight = from.column === to.column ? from.column > 0 : from.column < to.column;
    const entersRight = from.column === to.column ? leavesRight : !leavesRight;
    const rise = Math.sign(from.y - to.y);
    const isReturning = kind === "calls" && from.column > to.column;
    const start = portOf(from, leavesRight, isReturning ? -rise || 1 : 0);
    const first = from.column + Number(leavesRight);
    const last = to.column + Number(entersRight);
    // Many workloads call one Service or use one ConfigMap. The other links fan out.
    const trunk = kind === "calls" || kind === "uses" ? to : from;
    if (first === last) {
      const end = portOf(to, entersRight, isReturning ? rise || 1 : rise);
      return start.y === end.y ? [start, end] : [start, ...this.#lane(first, start.y, end.y, trunk), end];
    }
    const end = portOf(to, entersRight, -1);
    return [
      start,
      ...this.#lane(first, start.y, to.channel, trunk),
      ...this.#lane(last, to.channel, end.y, trunk),
      end,
    ];
  }

  /** @type {(from: Place, to: Place) => boolean} */
  #isRightAbove(from, to) {
    if (from.card.namespace !== to.card.namespace || to.y < from.y + from.height + ARROW_GAP) return false;
    return to === [...this.#layout.places.values()].find(({ column, y }) => column === from.column && y > from.y);
  }

  /**
   * Returns the ends of a vertical segment on the left of a column. Links share a lane only if they meet at the same card,
   * or if all lanes are taken.
   * @type {(gutter: number, from: number, to: number, trunk: Place) => Point[]}
   */
  #lane(gutter, from, to, trunk) {
    const top = Math.min(from, to);
    const bottom = Math.max(from, to);
    const others = this.#taken.filter(
      (other) => other.gutter === gutter && other.trunk !== trunk && other.top < bottom && top < other.bottom,
    );
    const lanes = this.#lanesOf(gutter);
    const x = lanes.find((x) => others.every((other) => other.x !== x)) ?? lanes[0];
    this.#taken.push({ gutter, x, top, bottom, trunk });
    return [from, to].map((y) => ({ x, y }));
  }

  /** @param {number} gutter */
  #lanesOf(gutter) {
    const { grid, width } = this.#layout;
    if (gutter === 0) return LANES.margin.map((distance) => MARGIN - distance);
    if (gutter === grid.count) return LANES.margin.map((distance) => width - MARGIN + distance);
    const middle = MARGIN + gutter * (grid.cardWidth + grid.gutter) - grid.gutter / 2;
    return LANES.gutter.map((distance) => middle + distance);
  }
}

/** `level` is -1, 0 or 1. @type {(place: Place, isRight: boolean, level: number) => Point} */
function portOf({ x, y, width }, isRight, level) {
  return { x: isRight ? x + width : x, y: y + HEAD_HEIGHT / 2 + level * PORT_OFFSET };
}
