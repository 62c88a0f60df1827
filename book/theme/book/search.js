// The search dialog. This module and the text of the book are loaded when the reader first opens it.

import { bookUrl, element, language, loadScript, siteUrl, word } from "./page.js";
import { patternsOf, rank } from "./ranking.js";

const RESULTS_MAX = 30;

/** Length of an excerpt, in characters. Korean letters are twice as wide. */
const EXCERPT = language === "ko" ? 90 : 160;

const name = word("Search this book", "이 책에서 검색");
const field = element("input", { type: "text", placeholder: name, "aria-label": name, enterkeyhint: "go" });
const close = element("button", { type: "button", class: "button small" }, word("Close", "닫기"));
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
    status.textContent = word(
      "The search index could not be loaded. Check your connection and try again.",
      "검색 색인을 불러오지 못했습니다. 네트워크 연결을 확인하고 다시 시도하세요.",
    );
  } else if (patterns.length === 0) {
    status.textContent = word("Enter a term, a command or an error message.", "용어, 명령, 오류 메시지를 입력하세요.");
  } else {
    status.textContent = summary(found.length);
  }
}

/** @param {number} count */
function summary(count) {
  if (count === 0) return word("No search results", "검색 결과가 없습니다");
  if (count <= RESULTS_MAX) return word(`${count} ${count === 1 ? "result" : "results"}`, `검색 결과 ${count}개`);
  return word(`The first ${RESULTS_MAX} of ${count} results`, `검색 결과 ${count}개 중 처음 ${RESULTS_MAX}개`);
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
  status.textContent = word("Loading…", "불러오는 중…");
  return update();
}
