// The switch between the quick and the thorough run, and the sample of the thorough one.

import { hash } from "node:crypto";

export const isThorough = process.env.LABKIT_THOROUGH === "1";

/** The options of a test that the quick run leaves out. */
export const THOROUGH = { skip: !isThorough && "only with --thorough" };

/** The sample has one in this many labs, as in engine/cli/tests/course/sample.rs. */
const ROTATION = 32;

/**
 * Returns the labs that a kind of test takes in this run. Only `--thorough` leaves some out.
 * @param {string} kind @param {string[]} labs
 */
export function sampleOf(kind, labs) {
  const seed = process.env.LABKIT_SAMPLE;
  if (!isThorough || seed === undefined) return labs;
  const lotOf = (/** @type {string} */ lab) => hash("sha256", `${seed} ${kind} ${lab}`);
  const shuffled = labs.toSorted((first, second) => lotOf(first).localeCompare(lotOf(second)));
  return shuffled.slice(0, Math.ceil(labs.length / ROTATION));
}
