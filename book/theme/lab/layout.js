// Places the workbench beside the text. On a narrow screen it covers the text, and a button switches between the two.

import { t } from "../book/messages.js";
import { button } from "./controls.js";
import { Divider } from "./divider.js";
import { followPreferences } from "./preferences.js";

/** The text keeps at least the width of a phone by default. */
const TEXT_MIN_PX = 400;
const root = document.documentElement;

/** @param {HTMLElement} bench @param {() => void} focus Moves the focus into the workbench. */
export function dock(bench, focus) {
  /** @type {Element | null} The place in the text to which the shortcut returns. */
  let reading = null;

  /** @param {boolean} showsText */
  const switchTo = (showsText) => {
    bench.classList.toggle("lowered", showsText);
    toggle.textContent = showsText ? t("Show the workbench") : t("Show the text");
  };
  const raise = () => {
    switchTo(false);
    focus();
  };
  const toggle = button("", () => (bench.classList.contains("lowered") ? raise() : switchTo(true)), "lab-switch");
  switchTo(false);
  bench.classList.add("docked");
  bench.prepend(divider());
  bench.append(toggle);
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
  return { raise: () => switchTo(false), lower: () => switchTo(true) };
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

function divider() {
  const made = new Divider(t("Width of the workbench"), () => new DOMRect(0, 0, root.clientWidth, innerHeight));
  const apply = () => {
    const initial = Math.min(70, 100 * (1 - TEXT_MIN_PX / innerWidth));
    root.style.setProperty(
      "--lab-width",
      `${made.control({ name: "width", edge: "left", percent: [30, initial, 80] })}vw`,
    );
  };
  followPreferences(apply);
  addEventListener("resize", apply);
  return made.element;
}

/** Lets F6 and Shift+F6 move the focus through the panes and the bar of the task, because a terminal takes Tab. @param {HTMLElement} bench */
export function cycleFocus(bench) {
  bench.addEventListener("keydown", (event) => {
    if (event.key !== "F6") return;
    event.preventDefault();
    const parts = [...bench.querySelectorAll(".lab-group:not([hidden]), .lab-task-bar:not([hidden])")];
    const index = parts.findIndex((part) => part.contains(document.activeElement));
    const next = parts.at((index + (event.shiftKey ? -1 : 1)) % parts.length);
    const target =
      next?.querySelector(".lab-panes > :not([hidden]) :is(.xterm textarea, .cm-content)") ??
      next?.querySelector("[aria-selected=true], .lab-task, .practice-place");
    if (target instanceof HTMLElement) target.focus();
  });
}

/** Keeps the prompt above the keyboard of a phone, which covers the page instead of resizing it. @param {HTMLElement} bench */
function followKeyboard(bench) {
  const viewport = window.visualViewport;
  const follow = () => {
    const isCovered = viewport !== null && viewport.scale < 1.01 && innerHeight - viewport.height > 100;
    // The reader may be typing an answer in the text.
    const hasKeyboard = isCovered && !document.activeElement?.closest("main");
    bench.classList.toggle("above-keyboard", hasKeyboard);
    bench.style.top = hasKeyboard ? `${viewport.offsetTop}px` : "";
    bench.style.height = hasKeyboard ? `${viewport.height}px` : "";
  };
  viewport?.addEventListener("resize", follow);
  viewport?.addEventListener("scroll", follow);
}
