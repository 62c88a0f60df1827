// Shows a chapter as slides. Its blocks stay in place; those of other slides are hidden. The address names the current
// slide, as in `?slides=2#quorum` for the second slide of that section.

import { t } from "./messages.js";
import { element, icon } from "./page.js";
import { paginate, partsOf } from "./paginate.js";
import { closeSpeaker, openSpeaker, showNotes } from "./speaker.js";

/** Sizes of the text to try, largest first. A slide that is too high even with the last one scrolls. */
const SCALES = [1, 0.92, 0.84, 0.76, 0.68, 0.6];

const root = document.documentElement;
const main = document.querySelector("main") ?? document.body;

/** @type {import("./paginate.js").Slide[]} Empty unless the slides are open. */
let slides = [];
let current = 0;

/**
 * @param {string} title
 * @param {string} path
 * @param {() => void} action
 */
function button(title, path, action) {
  const created = element("button", { type: "button", class: "button quiet", title }, icon(path));
  created.addEventListener("click", action);
  return created;
}

const counter = element("span", { role: "status" });
const progress = element("progress", { "aria-hidden": "true" });
const controls = element(
  "nav",
  { class: "slide-controls", "aria-label": t("Slides") },
  button(t("Previous slide"), "m14 6-6 6 6 6", () => move(-1)),
  counter,
  button(t("Next slide"), "m10 6 6 6-6 6", () => move(1)),
  button(t("Speaker notes (N)"), "M5 4h14v16H5zM9 9h6M9 13h4", openNotes),
  button(t("Close the slides (Esc)"), "M6 6l12 12M18 6 6 18", close),
  progress,
);

function showAllBlocks() {
  for (const hidden of main.querySelectorAll(".off-slide")) hidden.classList.remove("off-slide");
  main.classList.remove("title-only");
  root.style.removeProperty("--slide-scale");
}

function fit() {
  const isTooWide = () => [...main.querySelectorAll(".table-wrapper")].some((box) => box.scrollWidth > box.clientWidth);
  // On a phone, the text is small already.
  for (const scale of SCALES.slice(0, innerWidth < 700 ? 3 : undefined)) {
    root.style.setProperty("--slide-scale", `${scale}`);
    if (main.scrollHeight <= main.clientHeight + 1 && !isTooWide()) return;
  }
}

/** @param {number} index */
function show(index) {
  current = Math.min(Math.max(index, 0), slides.length - 1);
  const { heading, parts = [] } = slides[current] ?? {};
  for (const block of main.children) {
    const own = partsOf(block);
    for (const part of own) part.classList.toggle("off-slide", !parts.includes(part));
    block.classList.toggle("off-slide", block !== heading && !own.some((part) => parts.includes(part)));
  }
  main.classList.toggle("title-only", parts.length === 0);
  fit();
  main.scrollTo(0, 0);
  counter.textContent = `${current + 1} / ${slides.length}`;
  progress.value = (current + 1) / slides.length;
  showNotes(slides, current);
  const ofSection = current - slides.findIndex((slide) => slide.heading === heading) + 1;
  history.replaceState(null, "", `?slides${ofSection > 1 ? `=${ofSection}` : ""}#${heading?.id ?? ""}`);
}

/**
 * Scrolls a slide or diagram that is too high, and otherwise changes the slide.
 * @param {1 | -1} direction
 */
function move(direction) {
  const scrolling = [main, ...main.querySelectorAll("figure .scroll")].find((box) => {
    return (direction > 0 ? box.scrollHeight - box.clientHeight - box.scrollTop : box.scrollTop) > 2;
  });
  if (scrolling) scrolling.scrollBy(0, direction * scrolling.clientHeight * 0.8);
  else if (slides[current + direction]) show(current + direction);
}

/**
 * Divides the chapter for the current size of the window, and shows the slide with an element.
 * @param {Element | null | undefined} target
 * @param {number} further The number of slides to skip after that one.
 */
function layOut(target, further = 0) {
  showAllBlocks();
  slides = paginate(main);
  /** @param {Element | undefined} part */
  const isTarget = (part) => target && part && (part.contains(target) || target.contains(part));
  const index = slides.findIndex(({ heading, parts }) => [heading, ...parts].some(isTarget));
  show(Math.max(index, 0) + further);
}

const firstOfSlide = () => slides[current]?.parts[0] ?? slides[current]?.heading;

function namedByAddress() {
  const id = location.hash.slice(1);
  return [...main.querySelectorAll("[id]")].find((named) => [named.id, encodeURI(named.id)].includes(id));
}

function openNotes() {
  if (openSpeaker(handleKey)) showNotes(slides, current);
  else counter.textContent = t("Allow pop-up windows to see the notes.");
}

/** @param {KeyboardEvent} event */
function handleKey(event) {
  const target = /** @type {Element} */ (event.target);
  const isTyping = target.closest("dialog, input, select, textarea, [contenteditable]");
  const pressesControl = event.key === " " && target.matches(":is(button, summary):focus-visible");
  if (event.altKey || event.ctrlKey || event.metaKey || event.defaultPrevented || isTyping || pressesControl) return;
  /** @type {[string[], () => void][]} */
  const actions = [
    [["ArrowRight", "PageDown"], () => move(1)],
    [["ArrowLeft", "PageUp"], () => move(-1)],
    [[" "], () => move(event.shiftKey ? -1 : 1)],
    [["Home"], () => show(0)],
    [["End"], () => show(slides.length)],
    // ㅜ is the N key in the Korean layout.
    [["n", "ㅜ"], openNotes],
    [["Escape"], close],
  ];
  const action = actions.find(([keys]) => keys.includes(event.key))?.[1];
  if (action) event.preventDefault();
  action?.();
}

/** Removes the listeners when the slides are closed. */
let session = new AbortController();

/** Opens the slide that the address names, or else the one with the text that is being read. */
export async function open() {
  await document.fonts.ready;
  if (slides.length > 0) return;
  const named = new URLSearchParams(location.search).get("slides");
  const read = [...main.children].find((block) => block.getBoundingClientRect().bottom > innerHeight / 5);
  const target = named === null ? (scrollY > 0 ? read : null) : namedByAddress();
  // Hiding an item would renumber those after it.
  for (const list of main.querySelectorAll("ol")) {
    for (const [index, item] of [...list.children].entries()) item.setAttribute("value", `${list.start + index}`);
  }
  root.classList.add("slides");
  main.classList.add("slide", "shown");
  document.body.append(controls);
  layOut(target, Math.max(Number.parseInt(named ?? "", 10) - 1 || 0, 0));
  main.tabIndex = -1;
  main.focus();
  session = new AbortController();
  const { signal } = session;
  addEventListener("keydown", handleKey, { signal });
  addEventListener("resize", () => layOut(firstOfSlide()), { signal });
  addEventListener("hashchange", () => layOut(namedByAddress()), { signal });
  // Hints, quizzes and pictures change the height. A solution that opens may need more slides.
  const refit = (/** @type {Event} */ { target }) =>
    target instanceof Element && target.matches(".solution") ? layOut(target) : fit();
  for (const type of ["toggle", "load"]) main.addEventListener(type, refit, { signal, capture: true });
}

function close() {
  const shown = current > 0 ? firstOfSlide() : undefined;
  session.abort();
  closeSpeaker();
  showAllBlocks();
  slides = [];
  root.classList.remove("slides");
  main.classList.remove("slide", "shown");
  controls.remove();
  history.replaceState(null, "", location.pathname + location.hash);
  shown?.scrollIntoView({ block: "center" });
}
