// The control that fits each type of question. Its value is the text that `labkit answer` would take.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button } from "./controls.js";

/** @import { Question } from "./protocol" */
/** @typedef {{ nodes: (Node | string)[], read(): string }} Control */

/** More candidates go into a drop-down list. */
const RADIO_BUTTONS_MAX = 8;

/** @param {string} list */
const itemsOf = (list) => list.split(",").flatMap((item) => item.trim() || []);

/**
 * @param {Question["form"]} form
 * @param {string} value The initial answer.
 * @param {Record<string, string>} labels The ARIA attributes of a field.
 * @returns {Control}
 */
export function answerControl(form, value, labels) {
  const options = form?.options ?? [];
  if (form?.type === "written") return controlOf(element("textarea", { ...labels, rows: "5" }, value));
  if (options.length === 0) {
    return controlOf(textField(value, labels), form?.unit ? element("span", { class: "unit" }, form.unit) : "");
  }
  if (form?.type === "list") {
    return form.isOrdered ? sequence(options, textField(value, labels)) : choices("checkbox", options, itemsOf(value));
  }
  if (options.length <= RADIO_BUTTONS_MAX) return choices("radio", options, [value]);
  const entries = options.map((option) => new Option(option, option, false, option === value));
  return controlOf(element("select", labels, new Option(t("Choose…"), ""), ...entries));
}

/** @param {HTMLElement & { value: string }} field @param {(Node | string)[]} others @returns {Control} */
const controlOf = (field, ...others) => ({ nodes: [field, ...others], read: () => field.value.trim() });

/** A number is also typed as text, because it may have a unit. @param {string} value @param {Record<string, string>} labels */
function textField(value, labels) {
  const verbatim = { autocomplete: "off", autocapitalize: "none", autocorrect: "off", spellcheck: "false" };
  return element("input", { type: "text", value, placeholder: "...", enterkeyhint: "send", ...verbatim, ...labels });
}

/** @param {"radio" | "checkbox"} type @param {string[]} options @param {string[]} chosen @returns {Control} */
function choices(type, options, chosen) {
  const inputs = options.map((value) => element("input", { type, name: "answer", value }));
  for (const input of inputs) input.checked = chosen.includes(input.value);
  return {
    nodes: [element("div", { class: "options" }, ...inputs.map((input) => element("label", {}, input, input.value)))],
    read: () => inputs.flatMap(({ checked, value }) => (checked ? value : [])).join(","),
  };
}

/** Each button appends its item to the field. An item can occur twice. @param {string[]} options @param {HTMLInputElement} field @returns {Control} */
function sequence(options, field) {
  const append = (/** @type {string} */ option) => {
    field.value = [...itemsOf(field.value), option].join(", ");
    field.scrollLeft = field.scrollWidth;
  };
  const buttons = options.map((option) => button(option, () => append(option), "small", "plus"));
  return {
    nodes: [element("div", { class: "options" }, ...buttons), field],
    read: () => itemsOf(field.value).join(","),
  };
}
