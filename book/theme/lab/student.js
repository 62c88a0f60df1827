// The reader's student ID, which is remembered for each course, and the field in which it is entered.

import { member } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, siteUrl, store, stored } from "../book/page.js";
import { askToChoose } from "./controls.js";

/** @import { Host } from "./connection" */

/** The key under which earlier releases stored one ID for all courses. It is only read. */
const SHARED_KEY = "labkit-student";

/** The ID that was entered in this page, whose browser may forbid storage. @type {string | undefined} */
let entered;
/** @type {HTMLInputElement | undefined} */
let field;

/** A published course has its own path. `labkit book serve` serves every course at the same one. @param {Host} host */
function keyOf({ isNative }) {
  const course = isNative ? document.querySelector("[data-course]")?.getAttribute("data-course") : siteUrl.pathname;
  return `${SHARED_KEY}:${course ?? ""}`;
}

/** Returns the ID, or an empty string. @param {Host} host */
export const studentId = (host) => member?.id ?? entered ?? stored(keyOf(host)) ?? stored(SHARED_KEY) ?? "";

/** @param {Host} host @param {string} id */
export function rememberStudent(host, id) {
  if (member) return;
  entered = id;
  store(keyOf(host), id);
  if (field && field.value.trim() !== id) field.value = id;
}

/** Merged work cannot be separated again, so the reader decides about another ID. @param {string} other @param {string} own */
export async function isOwnWork(other, own) {
  if (other === own) return true;
  const texts = [
    t("Student ID in the file: {other}. In this browser: {own}.", { other, own }),
    t("Restored work becomes a part of yours and can be submitted in your name. You cannot remove it again."),
  ];
  return askToChoose(t("Is this your work?"), texts, [{ value: true, label: t("This is my work") }], t("Cancel"));
}

/** @param {string} value @param {boolean} isRequired */
export function studentInput(value, isRequired) {
  const input = element("input", { value, maxlength: "254", autocapitalize: "off", spellcheck: "false" });
  if (isRequired) Object.assign(input, { required: true, pattern: ".*\\S.*" });
  return input;
}

/** Creates the field beside the start button. @param {Host} host @param {boolean} isRequired */
export function studentField(host, isRequired) {
  const input = studentInput(studentId(host), isRequired);
  input.addEventListener("input", () => rememberStudent(host, input.value.trim()));
  field = input;
  const help = isRequired
    ? t("Check your ID before you start: the exam is graded with the values that belong to it.")
    : t("You can also enter or correct your ID later.");
  return element("label", {}, t("Student ID"), input, element("small", {}, help));
}
