// The reader's best points in each lab. They are kept in local storage, and shown in the contents and the table of labs.

import { storagePath } from "./membership.js";
import { t } from "./messages.js";
import { element, store, stored } from "./page.js";

/**
 * `isOfLostWork`: the lab has started again without the work that earned the points, and has fewer points so far.
 * @typedef {{points: number, pointsMax: number, changed: number, gaveUp: boolean, isOfLostWork?: boolean}} Progress
 */

/** @param {string} lab */
const keyOf = (lab) => `labkit-progress:${storagePath}:${lab}`;

/**
 * @param {string} lab
 * @returns {Progress | null}
 */
export function progressOf(lab) {
  const [points = Number.NaN, pointsMax = 0, changed = 0, gaveUp = 0, lost = 0] = (stored(keyOf(lab)) ?? "")
    .split(" ")
    .map(Number);
  const flags = { gaveUp: gaveUp === 1, isOfLostWork: lost === 1 };
  return points >= 0 && pointsMax > 0 ? { points, pointsMax, changed, ...flags } : null;
}

/** Returns the labs and drills that have points. Throws if storage is forbidden. */
export function labsWithProgress() {
  const keys = Object.keys(localStorage).filter((key) => key.startsWith(keyOf("")));
  return keys.map((key) => key.slice(keyOf("").length)).filter(progressOf);
}

/** Returns false if the browser refuses. @param {string} lab @param {Progress | null} progress */
export function storeProgress(lab, progress) {
  const { points, pointsMax, changed, gaveUp, isOfLostWork } = progress ?? {};
  const flags = isOfLostWork ? ` ${Number(gaveUp)} 1` : gaveUp ? " 1" : "";
  const isStored = store(keyOf(lab), progress && `${points} ${pointsMax} ${changed}${flags}`);
  dispatchEvent(new Event("labkit-progress"));
  renderProgress();
  return isStored;
}

/** Keeps the points of a lab that starts without its work, until the new work has as many. @param {string} lab */
export function holdProgress(lab) {
  const progress = progressOf(lab);
  if (progress) storeProgress(lab, { ...progress, isOfLostWork: true });
}

/** @param {Progress | null} progress */
export const isDone = (progress) => progress !== null && progress.points >= progress.pointsMax;

/**
 * @param {string} lab
 * @param {number} points
 * @param {number} pointsMax
 * @param {boolean} [gaveUp] A drill that was given up stays so.
 */
export function recordProgress(lab, points, pointsMax, gaveUp = false) {
  const old = progressOf(lab);
  const score = old && old.points > points && old.pointsMax === pointsMax ? old : { points, pointsMax };
  storeProgress(lab, { ...score, changed: Date.now(), gaveUp: gaveUp || Boolean(old?.gaveUp) });
}

/** @param {Progress | null} progress */
function mark(progress) {
  if (progress === null) return element("span", { class: "mark" });
  const [state, name] = isDone(progress) ? ["passed", t("done")] : ["started", t("started")];
  const style = `--done: ${progress.points / progress.pointsMax}`;
  return element("span", { class: `mark ${state}`, style, role: "img", "aria-label": name });
}

/**
 * The page of a lab is `labs/.../NAME/index.html`. A link to a drill names it.
 * @param {Element} link
 */
export const labOfLink = (link) =>
  link.getAttribute("data-lab") ?? link.getAttribute("href")?.match(/([^/]+)\/index\.html$/)?.[1] ?? "";

/** @param {Element} link */
const progressOfLink = (link) => progressOf(labOfLink(link));

/** @param {Element} session */
function renderSession(session) {
  const links = [...session.querySelectorAll("li:not(.reading) a")];
  for (const link of links) {
    const progress = progressOfLink(link);
    const points = link.querySelector(".points");
    link.querySelector(".mark")?.replaceWith(mark(progress));
    if (!(points instanceof HTMLElement)) continue;
    points.dataset.initial ??= points.textContent ?? "";
    points.textContent = progress ? `${progress.points} / ${progress.pointsMax}` : points.dataset.initial;
  }
  const done = links.filter((link) => isDone(progressOfLink(link))).length;
  const count = t("{done} of {total} done", { done, total: links.length });
  session.querySelector(".count")?.replaceChildren(done > 0 ? count : "");
  session.querySelector("progress")?.setAttribute("value", `${done}`);
}

export function renderProgress() {
  for (const link of document.querySelectorAll("#book-contents li a")) {
    const progress = progressOfLink(link);
    link.querySelector(".mark")?.remove();
    if (progress) link.append(mark(progress));
  }
  for (const session of document.querySelectorAll(".course .session")) renderSession(session);
}

/** Shows the progress now, and again when another tab changes it or the reader comes back to this page. */
export function showProgress() {
  renderProgress();
  addEventListener("storage", renderProgress);
  addEventListener("pageshow", renderProgress);
}
