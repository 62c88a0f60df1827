// Draws what a check has found: the objects, their values beside the wanted ones, the cause, and where to look. Names and
// values are only ever text nodes. Counterpart: engine/kit/reports/src/finding/terminal.rs.

import { wholeWords } from "../book/code.js";
import { localized, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { clickableCommand } from "./commands.js";
import { prose } from "./controls.js";

/** @import { Datum, Fact, Finding, FindingSubject, Literal, Text } from "./protocol" */

/** The widths of tables, in characters, for which finding.css has a container query. */
const TABLE_WIDTHS = [32, 56];

/** @param {Finding} finding @param {{ hasTerminal: boolean }} place */
export function findingView(finding, { hasTerminal }) {
  const { says, context = [], subjects = [], omitted = 0, notes = [], cause, places = [], command } = finding;
  const { work = [] } = finding;
  const more = plural("and {count} more difference", "and {count} more differences", omitted);
  const facts = [...subjects.map(subjectView), ...(omitted > 0 ? [element("p", { class: "omitted" }, more)] : [])];
  const leads = [
    cause && entry("cause", t("cause", { context: "of a failed check" }), ...sentence(cause)),
    places.length > 0 && entry("places", t("file", { context: "of a failed check" }), literal(places.join(", "))),
    command && entry("look", t("look", { context: "a command that shows a failure" }), look(command, hasTerminal)),
  ].filter((lead) => lead instanceof Node);
  return element(
    "div",
    { class: "finding" },
    says ? element("p", { class: "says" }, ...prose(localized(says))) : "",
    ...context.map((text) => element("p", { class: "context" }, ...sentence(text))),
    facts.length > 0 ? element("div", { class: "subjects" }, ...facts) : "",
    ...notes.map((text) => element("p", {}, ...sentence(text))),
    work.length > 0 ? element("p", { class: "context" }, t("Your work:")) : "",
    work.length > 0 ? element("div", { class: "subjects work" }, ...work.map(subjectView)) : "",
    leads.length > 0 ? element("dl", { class: "leads" }, ...leads) : "",
  );
}

/** Returns one line: the author's sentence, else the first difference, else the first other sentence. @param {Finding} finding */
export function findingLine({ says, subjects = [], notes = [], cause, context = [] }) {
  if (says) return prose(localized(says).split("\n")[0]);
  const [subject] = subjects;
  const fact = subject?.facts.find(({ wanted }) => wanted) ?? subject?.facts[0];
  if (!fact) return withCode(localized(notes[0] ?? cause ?? context[0]).split("\n")[0]);
  const [name, label] = [localized(subject.name), localized(fact.label)];
  if (name && !label && fact.found.type === "nothing") return [t("Not found: {name}", { name })];
  const [found, wanted] = [fact.found, fact.wanted].map((datum) => datum && textOf(datum));
  const isCompared = fact.wanted && fact.wanted.type !== "hidden";
  const values = isCompared ? t("found {found}, wanted {wanted}", { found, wanted }) : found;
  // The end of a long line is cut off, so the name must not crowd out the values.
  return [[label || name, values].filter(Boolean).join(": ")];
}

/** @param {FindingSubject} subject */
function subjectView({ name, facts }) {
  const title = localized(name);
  const needed = tableWidth(facts);
  const width = TABLE_WIDTHS.find((width) => needed <= width);
  return element(
    "div",
    { class: "subject", ...(width ? { "data-width": String(width) } : {}) },
    title ? element("p", { class: "name" }, ...wholeWords(title)) : "",
    ...facts.map(factView),
  );
}

/** Estimates the characters that the labels and values take in a table with one row per fact. @param {Fact[]} facts */
function tableWidth(facts) {
  /** Korean and Chinese letters are twice as wide. @param {string} text */
  const widthOf = (text) => (text.includes("\n") ? Infinity : text.replace(/[\u1100-\uffff]/g, "ww").length);
  /** @param {string[]} texts */
  const widest = (texts) => Math.max(0, ...texts.map(widthOf));
  const rows = facts.flatMap(({ label, found, wanted }) =>
    wanted ? [[localized(label), textOf(found), textOf(wanted)]] : [],
  );
  return [0, 1, 2].reduce((sum, column) => sum + widest(rows.map((row) => row[column])), 0);
}

/** @param {Fact} fact */
function factView({ label, found, wanted }) {
  const text = localized(label);
  const title = text.startsWith(".") ? path(text) : text;
  // A fact without a wanted value only explains the others, as in "last exit code 1".
  if (!wanted) return element("dl", { class: "aside" }, entry("found", title || t("found"), datumView(found)));
  return element(
    "div",
    { class: [found, wanted].some(isMarked) ? "fact marked" : "fact" },
    title ? element("p", { class: "path" }, title) : "",
    element("dl", {}, entry("found", t("found"), datumView(found)), entry("wanted", t("wanted"), datumView(wanted))),
  );
}

/** @param {Datum | null | undefined} datum */
const isMarked = (datum) => datum?.type === "literal" && Boolean(datum.value.mark);

/** @param {Datum} datum */
export function textOf(datum) {
  if (datum.type === "literal") return datum.value.text;
  if (datum.type === "words") return localized(datum.value);
  return datum.type === "hidden" ? t("(for you to find)") : t("nothing", { context: "found or wanted" });
}

/** @param {Datum} datum */
function datumView(datum) {
  if (datum.type === "literal") return literal(...withMark(datum.value));
  return element("span", { "data-datum": datum.type }, textOf(datum));
}

/** The range counts code points, unlike the indexes of a string. @param {Literal} literal */
function withMark({ text, mark }) {
  if (!mark) return [text];
  const letters = [...text];
  const [before, marked, after] = [[0, mark[0]], mark, [mark[1]]].map((range) => letters.slice(...range).join(""));
  return [before, element("mark", {}, marked), after];
}

/** A long path breaks before a dot. @param {string} text */
const path = (text) => literal(...text.split(/(?=\.)/).flatMap((part) => [element("wbr", {}), part]));

/** @param {(Node | string)[]} parts */
const literal = (...parts) => element("code", { class: "literal", translate: "no" }, ...parts);

/** @param {string} kind @param {Node | string} label @param {(Node | string)[]} content */
const entry = (kind, label, ...content) =>
  element("div", { class: kind }, element("dt", {}, label), element("dd", {}, ...content));

/** @param {string} command @param {boolean} hasTerminal */
function look(command, hasTerminal) {
  const content = hasTerminal ? [clickableCommand(command)] : wholeWords(command);
  return element("code", { class: "shell", translate: "no" }, ...content);
}

/** The lines after the first stay as they are, because they may quote a program's source. @param {Text} text */
function sentence(text) {
  const [first, ...rest] = localized(text).trim().split("\n");
  return [...withCode(first), rest.length > 0 ? element("samp", {}, rest.join("\n")) : ""];
}

/** Unlike `prose`, keeps asterisks, which may be part of a quoted log line. @param {string} line */
const withCode = (line) =>
  line.split(/`([^`]+)`/).map((part, index) => (index % 2 === 1 ? element("code", {}, part) : part));
