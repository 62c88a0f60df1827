// Translates the messages of scripts. `labkit book build` finds them by the literal strings in calls of `t` and `plural`,
// and gives each page their translations from the catalogue of its language.

import { appendWithParticles } from "./particles.js";

/**
 * @typedef {Record<string, string | number | null | undefined>} Values
 * @typedef {object} Catalogue
 * @property {Record<string, string[]>} forms By the English message, with its context and U+0004 before it.
 * @property {number[]} pluralForms The index into `forms` for each count below 200.
 */

/** The tag of the page's language, such as `ko` or `pt-BR`. */
export const language = document.documentElement.lang || "en";

/** @type {Catalogue} */
const catalogue = Reflect.get(globalThis, "labkitCatalogue") ?? { forms: {}, pluralForms: [] };

/**
 * Returns a message in the language of the page: `t("Task {number}", { number })`. If the same English needs two
 * translations, begin the values with a literal `context`.
 * @param {string} english
 * @param {Values} [values]
 */
export function t(english, values = {}) {
  const key = values.context ? `${values.context}\u0004${english}` : english;
  return fillIn(catalogue.forms[key]?.[0] ?? english, values);
}

/**
 * Returns the form of a message that fits a count.
 * @param {string} one @param {string} other @param {number} count
 */
export function plural(one, other, count) {
  // Larger numbers take the form of their last two digits.
  const form = catalogue.pluralForms[count < 100 ? count : 100 + (count % 100)];
  return fillIn(catalogue.forms[one]?.[form] ?? (count === 1 ? one : other), { count });
}

/**
 * Replaces the placeholders of a message. If a value is missing, the message stays as it is, for a later call.
 * @param {string} message
 * @param {Values} values
 */
export function fillIn(message, values) {
  const pieces = message.split(/\{(\w+)\}/);
  if (pieces.some((name, index) => index % 2 === 1 && !(name in values))) return message;
  return pieces.reduce(
    (text, piece, index) => (index % 2 ? text + values[piece] : appendWithParticles(text, piece)),
    "",
  );
}

/** @param {Date} date */
export const dateAndTime = (date) => date.toLocaleString(language, { dateStyle: "medium", timeStyle: "short" });

/**
 * Picks the language of the page from a text that a lab has sent, else another of its regions, else English.
 * @param {{ en: string } & Partial<Record<string, string>> | null} [text]
 */
export function localized(text) {
  if (!text) return "";
  const related = Object.keys(text).find((tag) => tag.split("-")[0] === language.split("-")[0]);
  return text[language] ?? text[related ?? "en"] ?? "";
}
