// The shapes of the playground. Each keeps its own work. The other half is engine/kit/workbench/src/page/playground.rs.

import { store, stored } from "../book/page.js";
import { isStored, keyOf } from "./storage.js";

/** @typedef {"basic" | "upgrade" | "ha"} Shape */

/** Earlier releases had only the last shape, and stored its work under an empty name. @type {Record<Shape, string>} */
const WORK_NAMES = { basic: "playground-basic", upgrade: "playground-upgrade", ha: "" };
const CHOICE = `${keyOf(null)}:shape`;

/** Returns the name under which the browser stores work. @param {string | null} lab @param {Shape} [shape] */
export const workNameOf = (lab, shape = "ha") => lab ?? WORK_NAMES[shape];

/** Returns the shape whose work has this name, if it is a playground's. @param {string} name */
export const shapeOfWork = (name) => Object.entries(WORK_NAMES).find(([, own]) => own === name)?.[0];

/** @param {string | null} text @returns {text is Shape} */
const isShape = (text) => text !== null && Object.hasOwn(WORK_NAMES, text);

/** Returns the shape that a page states. @param {HTMLElement} place */
export const shapeOf = ({ dataset: { shape = "" } }) => (isShape(shape) ? shape : undefined);

/** Returns the shape in the address, or else the reader's last choice, or else that of earlier work. @returns {Promise<Shape>} */
async function firstShape() {
  const chosen = [new URLSearchParams(location.search).get("shape"), stored(CHOICE)].find(isShape);
  if (chosen) return chosen;
  const hasWork = await isStored(keyOf(WORK_NAMES.ha)).catch(() => false);
  return hasWork ? "ha" : "basic";
}

/**
 * Selects the first shape in a list, and returns a function that reads and remembers the reader's choice.
 * @param {HTMLSelectElement} list
 */
export async function offerShapes(list) {
  list.value = await firstShape();
  return () => {
    const shape = /** @type {Shape} */ (list.value);
    const address = new URL(location.href);
    // The address outlasts a reload even if the browser stores nothing.
    if (!store(CHOICE, shape) || address.searchParams.has("shape")) {
      address.searchParams.set("shape", shape);
      history.replaceState(history.state, "", address);
    }
    return shape;
  };
}
