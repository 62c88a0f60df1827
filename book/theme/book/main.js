// Starts the scripts of a page. An element with `data-module="AREA/NAME.js"` is passed to `mount` of that module, so a
// page loads only the modules that it needs.

import { enhanceCode } from "./code.js";
import { enhanceFrame } from "./frame.js";
import { member } from "./membership.js";
import { t } from "./messages.js";
import { element, isCopy, isServedByLabkit, siteUrl, stored } from "./page.js";
import { showProgress } from "./progress.js";

const isPrintPage = document.documentElement.classList.contains("print");

/**
 * Loads a module, and shows a notice before `place` if that fails.
 * @param {Element | null} place
 * @param {() => Promise<unknown>} load
 */
async function reportFailure(place, load) {
  try {
    await load();
  } catch (error) {
    console.error(error);
    const text = t("A part of this page could not be loaded. Check your connection and reload the page.");
    place?.before(element("p", { class: "notice failed", role: "alert" }, text));
  }
}

const top = () => document.querySelector("main > *");
const openSearch = (query = "") => reportFailure(top(), async () => (await import("./search.js")).open(query));
const openSlides = () => reportFailure(top(), async () => (await import("./slides.js")).open());

/** @param {KeyboardEvent} event */
function runShortcut(event) {
  const { target, altKey, ctrlKey, metaKey, shiftKey } = event;
  const ownsKeys = "input, select, textarea, dialog, [contenteditable], [data-module]";
  if (altKey || ctrlKey || metaKey || (target instanceof Element && target.closest(ownsKeys))) return;
  // ㅔ is the P key in the Korean layout.
  const isSlides = !shiftKey && !isPrintPage && ["p", "ㅔ"].includes(event.key);
  if (event.key !== "/" && !isSlides) return;
  event.preventDefault();
  if (isSlides) openSlides();
  else openSearch();
}

/** @param {HTMLElement} place */
function mountModule(place) {
  const url = new URL(`assets/${place.dataset.module}`, siteUrl);
  return reportFailure(place, async () => (await import(url.href)).mount(place));
}

async function followEdits() {
  if (isCopy || isPrintPage || !stored("labkit-token") || !(await isServedByLabkit())) return;
  (await import("./edits.js")).follow().catch(() => {});
}

enhanceFrame();
enhanceCode();
showProgress();
if (member && !isPrintPage) reportFailure(top(), async () => (await import("../class/student.js")).start());
followEdits();
document.getElementById("open-search")?.addEventListener("click", () => openSearch());
document.getElementById("open-slides")?.addEventListener("click", openSlides);
document.addEventListener("keydown", runShortcut);

const parameters = new URLSearchParams(location.search);
if (parameters.has("search")) openSearch(parameters.get("search") ?? "");
const places = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll("[data-module]"));
Promise.all([...places].map(mountModule)).then(() => {
  if (isPrintPage) document.fonts.ready.then(() => print());
  else if (parameters.has("slides")) openSlides();
});
