// The frame around a chapter: the switches for theme and language, the contents, and the outline of the page.

import { t } from "./messages.js";
import { COPY_PREFIX, element, isCopy, store, stored } from "./page.js";

const root = document.documentElement;

/** Local storage has a theme only while it differs from the system's. index.hbs reads it before the first paint. */
const THEME = "mdbook-theme";

function switchThemes() {
  const button = document.getElementById("switch-theme");
  const system = matchMedia("(prefers-color-scheme: dark)");
  /** @param {boolean} isDark */
  const setDark = (isDark) => {
    root.dataset.theme = isDark ? "dark" : "light";
    button?.setAttribute("aria-pressed", `${isDark}`);
    document.dispatchEvent(new Event("themechange"));
  };
  button?.setAttribute("aria-pressed", `${root.dataset.theme === "dark"}`);
  button?.addEventListener("click", () => {
    const isDark = root.dataset.theme !== "dark";
    setDark(isDark);
    store(THEME, isDark === system.matches ? null : (root.dataset.theme ?? null));
  });
  system.addEventListener("change", () => stored(THEME) === null && setDark(system.matches));
}

/** Moves the links to the translations into the header. The site's start page opens the language chosen last. */
function switchLanguages() {
  if (root.classList.contains("print")) return;
  document.querySelector(".site-header")?.append(document.querySelector(".language-switch") ?? "");
  for (const link of document.querySelectorAll(".language-switch a")) {
    const tag = link.getAttribute("lang") ?? "";
    // Only a catalogue gives labkit the name of a language.
    if (link.textContent === tag) link.textContent = new Intl.DisplayNames(tag, { type: "language" }).of(tag) ?? tag;
    // The query says what the page shows, such as a drill or a question.
    link.setAttribute("href", link.getAttribute("href") + location.search);
    link.addEventListener("click", () => store("labkit-language", tag));
  }
  const writtenIn = document.querySelector("[data-written-in]")?.getAttribute("data-written-in");
  if (writtenIn) document.querySelector("main")?.setAttribute("lang", writtenIn);
}

function revealCurrentPage() {
  const contents = document.getElementById("book-contents");
  const current = contents?.querySelector("[aria-current]");
  if (!contents || !(current instanceof HTMLElement)) return;
  // `scrollIntoView` would also move the place where the Tab key starts.
  const reveal = () => contents.scrollTo(0, current.offsetTop - contents.clientHeight * 0.6);
  contents.addEventListener("toggle", reveal);
  reveal();
}

/** Lists the sections and tasks of the page, and highlights the one that is being read. */
function addOutline() {
  // The tasks of a guided lab repeat its headings.
  const listed = document.querySelector("[data-guided]") ? "h2, h3" : "h2, .task";
  const sections = [...document.querySelectorAll(`html:not(.print) main > :is(${listed})[id]`)];
  if (sections.length < 2) return;
  const links = sections.map((section) => {
    const parts = section.matches(".task") ? [...section.querySelectorAll(".label > :is(.kind, .title)")] : [section];
    return element("a", { href: `#${section.id}` }, parts.map((part) => part.textContent).join(": "));
  });
  const name = t("On this page");
  const outline = element("nav", { class: "outline", "aria-label": name }, element("p", {}, name), ...links);
  document.querySelector("main")?.after(outline);
  const highlight = () => {
    const current = sections.findLastIndex((section) => section.getBoundingClientRect().top < innerHeight / 3);
    for (const [index, link] of links.entries()) link.ariaCurrent = index === current ? "location" : null;
  };
  addEventListener("scroll", highlight, { passive: true });
}

/** Lets the keyboard reach code blocks and tables, but only while they are too wide and can scroll. */
function focusScrollingBlocks() {
  const observer = new ResizeObserver((entries) => {
    const scrolls = entries.map(({ target }) => target.scrollWidth > target.clientWidth);
    for (const [index, { target }] of entries.entries()) {
      if (scrolls[index]) target.setAttribute("tabindex", "0");
      else target.removeAttribute("tabindex");
    }
  });
  // The fonts change the widths.
  document.fonts.ready.then(() => {
    for (const block of document.querySelectorAll("main :is(pre > code, .table-wrapper)")) observer.observe(block);
  });
}

/** In another site's frame, index.hbs hides the navigation. Links must then not replace the lab. */
function openLinksOutside() {
  if (!root.classList.contains("embedded")) return;
  document.addEventListener("click", ({ target }) => {
    const link = target instanceof Element ? target.closest("a[href]") : null;
    if (link instanceof HTMLAnchorElement && link.pathname !== location.pathname) link.target = "_blank";
  });
}

export function enhanceFrame() {
  // A browser does not load a page again if only the part after the # changes.
  addEventListener("hashchange", () => (isCopy || location.hash.startsWith(COPY_PREFIX)) && location.reload());
  openLinksOutside();
  switchThemes();
  switchLanguages();
  revealCurrentPage();
  addOutline();
  focusScrollingBlocks();
}
