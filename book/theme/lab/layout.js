// Places the workbench beside the text. On a narrow screen it covers the text, and a button switches between the two.

import { t } from "../book/messages.js";
import { element, store, stored } from "../book/page.js";
import { button } from "./controls.js";

const WIDTH = "labkit-workbench-width";
const [PERCENT_MIN, PERCENT_DEFAULT, PERCENT_MAX] = [30, 54, 70];
const root = document.documentElement;

/** @param {HTMLElement} bench @param {() => void} focus Moves the focus into the workbench. */
export function dock(bench, focus) {
  /** The place in the text to which Ctrl+` returns. @type {Element | null} */
  let reading = null;

  /** @param {boolean} showsText */
  const switchTo = (showsText) => {
    bench.classList.toggle("lowered", showsText);
    toggle.textContent = showsText ? t("Show the terminal") : t("Show the text");
  };
  const raise = () => {
    switchTo(false);
    focus();
  };
  const toggle = button(
    "",
    () => (bench.classList.contains("lowered") ? raise() : switchTo(true)),
    "small primary lab-switch",
  );
  switchTo(false);
  bench.classList.add("docked");
  bench.prepend(separator());
  bench.append(toggle);
  bench.addEventListener(
    "click",
    ({ target }) => target instanceof Element && target.closest("a[href^='#']") && switchTo(true),
  );
  document.querySelector("main")?.addEventListener("focusin", ({ target }) => {
    reading = /** @type {Element} */ (target);
  });
  document.addEventListener("keydown", ({ ctrlKey, code }) => {
    if (!ctrlKey || code !== "Backquote" || bench.hidden) return;
    if (!bench.contains(document.activeElement)) return raise();
    switchTo(true);
    const target = reading?.checkVisibility?.() ? reading : document.querySelector("main .lab-insert");
    if (target instanceof HTMLElement) target.focus();
  });
  followKeyboard(bench);
  document.body.append(bench);
  return { raise: () => switchTo(false) };
}

/** Shows or hides the workbench, and keeps the reader's place although the text reflows. @param {HTMLElement} bench @param {boolean} isShown */
export function showDocked(bench, isShown) {
  const place = [...document.querySelectorAll("main > *")].find((block) => block.getBoundingClientRect().top > 0);
  const top = () => place?.getBoundingClientRect().top ?? 0;
  const before = top();
  bench.hidden = !isShown;
  root.classList.toggle("workbench", isShown);
  if (scrollY > 0) scrollBy({ top: top() - before, behavior: "instant" });
}

function separator() {
  const handle = element("div", {
    class: "lab-separator",
    role: "separator",
    tabindex: "0",
    "aria-orientation": "vertical",
    "aria-label": t("Width of the terminal"),
  });
  let percent = PERCENT_DEFAULT;
  /** @param {number} wanted */
  const resize = (wanted) => {
    percent = Math.min(Math.max(wanted, PERCENT_MIN), PERCENT_MAX);
    root.style.setProperty("--lab-width", `${percent}vw`);
    handle.setAttribute("aria-valuenow", percent.toFixed());
    store(WIDTH, String(percent));
  };
  resize(Number(stored(WIDTH)) || PERCENT_DEFAULT);
  handle.addEventListener("keydown", ({ key }) => resize(percent + ({ ArrowLeft: 2, ArrowRight: -2 }[key] ?? 0)));
  handle.addEventListener("pointerdown", (event) => {
    event.preventDefault();
    handle.setPointerCapture(event.pointerId);
  });
  handle.addEventListener("pointermove", ({ pointerId, clientX }) => {
    if (handle.hasPointerCapture(pointerId)) resize(100 * (1 - clientX / innerWidth));
  });
  return handle;
}

/** Keeps the prompt above the keyboard of a phone, which covers the page instead of resizing it. @param {HTMLElement} bench */
function followKeyboard(bench) {
  const viewport = window.visualViewport;
  const follow = () => {
    const hasKeyboard = viewport !== null && viewport.scale < 1.01 && innerHeight - viewport.height > 100;
    bench.classList.toggle("above-keyboard", hasKeyboard);
    bench.style.top = hasKeyboard ? `${viewport.offsetTop}px` : "";
    bench.style.height = hasKeyboard ? `${viewport.height}px` : "";
  };
  viewport?.addEventListener("resize", follow);
  viewport?.addEventListener("scroll", follow);
}
