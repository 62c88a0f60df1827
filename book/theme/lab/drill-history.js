// Derives the reader's history from the points of the drills in local storage. The page shows it, and chooses a single
// drill, before the engine is loaded. The engine has the same rules in `engine/kit/practice/src/history.rs`.

import { isDone, progressOf } from "../book/progress.js";

/**
 * @typedef {object} Application
 * @property {string} name
 * @property {string} title
 * @property {string[]} topics The topic of each cause.
 * @property {number[][]} drills For each number from 1: the level, and then the indexes of the causes.
 *
 * @typedef {{topic: string, result: "repaired" | "failed" | "unseen", changed: number}} Cause Its latest result.
 * @typedef {{id: string, level: number, causes: Cause[], isTried: boolean}} Drill
 */

/** @param {Application[]} applications @returns {{causes: Cause[], drills: Drill[]}} */
export function readHistory(applications) {
  const histories = applications.map(({ name, topics, drills: rows }) => {
    /** @type {Cause[]} */
    const all = topics.map((topic) => ({ topic, result: "unseen", changed: 0 }));
    const drills = rows.map(([level, ...indexes], index) => {
      const id = name === "main" ? `${index + 1}` : `${name}-${index + 1}`;
      const [causes, progress] = [indexes.map((own) => all[own]), progressOf(`drill-${id}`)];
      for (const cause of causes) {
        if (!progress || progress.changed < cause.changed) continue;
        cause.result = isDone(progress) && !progress.gaveUp ? "repaired" : "failed";
        cause.changed = progress.changed;
      }
      return { id, level, causes, isTried: progress !== null };
    });
    return { causes: all, drills };
  });
  return { causes: histories.flatMap(({ causes }) => causes), drills: histories.flatMap(({ drills }) => drills) };
}

/** Chooses a new number with the fewest repaired causes, then the oldest repairs, then any. @param {Drill[]} candidates */
export function choose(candidates) {
  const ranked = candidates.map((drill) => {
    const repairs = drill.causes.filter(({ result }) => result === "repaired").map(({ changed }) => changed);
    return { drill, ranks: [Number(drill.isTried), repairs.length, Math.max(0, ...repairs), Math.random()] };
  });
  ranked.sort((one, other) => one.ranks.map((rank, index) => rank - other.ranks[index]).find(Boolean) ?? 0);
  return ranked[0].drill;
}
