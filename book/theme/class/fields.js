// The fields of the wall's forms.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";

export const MINUTE_MS = 60_000;

const NAMES_MAX = 4;

export const TIME_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {string} text @param {HTMLElement} control */
export const labelled = (text, control) => element("label", {}, text, control);

/** @param {number | null} value @param {Record<string, string>} [attributes] */
export const numberInput = (value, attributes = {}) =>
  element("input", { type: "number", value: `${value ?? ""}`, min: "0", step: "any", ...attributes });

/** @param {HTMLInputElement} input */
export const numberOf = (input) => (input.value === "" ? null : input.valueAsNumber);

/** The field has the browser's local time. @param {string | null} time @param {Record<string, string>} [attributes] */
export function timeInput(time, attributes = {}) {
  const date = time ? new Date(time) : undefined;
  const local = date && new Date(date.getTime() - date.getTimezoneOffset() * MINUTE_MS).toISOString();
  return element("input", {
    type: "datetime-local",
    value: local?.slice(0, 16) ?? "",
    "data-exact": time ?? "",
    ...attributes,
  });
}

/** A time that was not edited keeps the seconds that its field does not show. @param {HTMLInputElement} input */
export function timeOf(input) {
  if (!input.value) return null;
  const time = new Date(input.value);
  if (input.dataset.exact && time.getTime() === Date.parse(input.defaultValue)) return input.dataset.exact;
  return time.toISOString();
}

/** @param {string} label @param {[value: string, text: string][]} options */
export const choice = (label, options) =>
  element("select", { "aria-label": label }, ...options.map(([value, text]) => element("option", { value }, text)));

/** @param {{ id: string, name: string }} student */
export const withId = ({ id, name }) => (name && name !== id ? `${name} (${id})` : id);

/** Lists names, and folds away all but the first few. @param {string[]} names */
export function nameList(names) {
  const rest = names.slice(NAMES_MAX);
  const summary = element("summary", {}, t("Show more ({count})", { count: rest.length }));
  const more = rest.length > 0 ? element("details", {}, summary, rest.join(", ")) : "";
  return element("div", { class: "term-names" }, names.slice(0, NAMES_MAX).join(", "), more);
}
