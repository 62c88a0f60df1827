// The fields of the wall's forms.

import { element } from "../book/page.js";

export const MINUTE_MS = 60_000;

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
    value: local?.slice(0, "step" in attributes ? 19 : 16) ?? "",
    ...attributes,
  });
}

/** @param {HTMLInputElement} input */
export const timeOf = (input) => (input.value ? new Date(input.value).toISOString() : null);

/** @param {string} label @param {[value: string, text: string][]} options */
export const choice = (label, options) =>
  element("select", { "aria-label": label }, ...options.map(([value, text]) => element("option", { value }, text)));

/** @param {{ id: string, name: string }} student */
export const withId = ({ id, name }) => (name && name !== id ? `${name} (${id})` : id);
