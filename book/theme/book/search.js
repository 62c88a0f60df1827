// The search dialog. This module and the text of the book are loaded when the reader first opens it.

import { language, plural, t } from "./messages.js";
import { bookUrl, element, loadScript, siteUrl } from "./page.js";
import { patternsOf, rank } from "./ranking.js";

const RESULTS_MAX = 30;

/** Length of an excerpt, in characters. Those of Chinese, Japanese and Korean are twice as wide. */
const EXCERPT = /^(zh|ja|ko)\b/.test(language) ? 90 : 160;

const name = t("Search this book");
const field = element("input", { type: "text", placeholder: name, "aria-label": name, enterkeyhint: "go" });
const close = element("button", { type: "button", class: "button small" }, t("Close"));
const form = element("form", { role: "search", autocomplete: "off", spellcheck: "false" }, field, close);
const status = element("p", { id: "mdbook-searchresults-header", role: "status" });
const results = element("ul", { id: "mdbook-searchresults" });
const dialog = element("dialog", { class: "search", "aria-label": name }, form, status, results);

/** @returns {Promise<import("./ranking.js").Section[]>} */
async function loadSections() {
  await loadScript(new URL(`assets/search-${language}.js`, siteUrl));
  return Reflect.get(window, "labkitSections");
}

/**
 * @param {string} text
 * @param {RegExp} matches A pattern with one group.
 */
function marked(text, matches) {
  return text.split(matches).map((part, index) => (index % 2 === 1 ? element("mark", {}, part) : part));
}

/**
 * @param {import("./ranking.js").Section} section
 * @param {RegExp} matches
 */
function result({ url, page, title, text }, matches) {
  const first = text.search(matches);
  const start = first < EXCERPT / 2 ? 0 : text.lastIndexOf(" ", first - EXCERPT / 4) + 1;
  const rest = text.slice(start);
  const end = rest.length > EXCERPT ? `${rest.slice(0, EXCERPT).replace(/ \S{0,20}$/, "")} …` : rest;
  const excerpt = start > 0 ? `… ${end}` : end;
  const link = element(
    "a",
    { href: new URL(url, bookUrl).href },
    element("strong", {}, ...marked(title, matches)),
    element("small", {}, page === title ? "" : ` ${page}`),
    element("span", {}, ...marked(excerpt, matches)),
  );
  return element("li", {}, link);
}

async function update() {
  const sections = await loadSections().catch(() => null);
  const patterns = patternsOf(field.value);
  const found = sections && patterns.length > 0 ? rank(sections, patterns) : [];
  const matches = new RegExp(`(${patterns.map((pattern) => pattern.source).join("|")})`, "i");
  results.replaceChildren(...found.slice(0, RESULTS_MAX).map((section) => result(section, matches)));
  results.scrollTo(0, 0);
  if (sections === null) {
    status.textContent = t("The search index could not be loaded. Check your connection and try again.");
  } else if (patterns.length === 0) {
    status.textContent = t("Enter a term, a command or an error message.");
  } else {
    status.textContent = summary(found.length);
  }
}

/** @param {number} count */
function summary(count) {
  if (count === 0) return t("No search results");
  if (count <= RESULTS_MAX) return plural("{count} result", "{count} results", count);
  return t("The first {shown} of {count} results", { shown: RESULTS_MAX, count });
}

/** @param {KeyboardEvent} event */
function moveFocus(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined || event.isComposing) return;
  event.preventDefault();
  const stops = [field, ...results.querySelectorAll("a")];
  stops[stops.findIndex((stop) => stop.matches(":focus")) + step]?.focus();
}

field.addEventListener("input", update);
form.addEventListener("submit", (event) => {
  event.preventDefault();
  update().then(() => results.querySelector("a")?.click());
});
dialog.addEventListener("keydown", moveFocus);
// The dialog itself is the target of a click on the backdrop. A result may be on this page.
dialog.addEventListener("click", ({ target }) => {
  if (target === dialog || target === close || (target instanceof Element && target.closest("a"))) dialog.close();
});
document.body.append(dialog);

/** @param {string} query */
export function open(query) {
  if (query !== "") field.value = query;
  if (!dialog.open) dialog.showModal();
  field.select();
  status.textContent = t("Loading…");
  return update();
}
