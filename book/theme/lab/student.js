// The reader's student ID, which is remembered for each course, and the field in which it is entered.

import { member, STUDENTS_KEY, sharedBrowser, storagePath } from "../book/membership.js";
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

/** @param {Host} host */
const rememberedId = (host) => stored(keyOf(host)) ?? stored(SHARED_KEY) ?? "";

/** Returns the ID, or an empty string. @param {Host} host */
export const studentId = (host) => member?.id ?? entered ?? rememberedId(host);

/** @param {Host} host @param {string} id */
function remember(host, id) {
  entered = id;
  store(keyOf(host), id);
  if (field && field.value.trim() !== id) field.value = id;
}

/** Gives the work in use to an ID, as a correction does. @param {Host} host @param {string} id */
export function rememberStudent(host, id) {
  if (member) return;
  remember(host, id);
  const paths = new Map(sharedBrowser().paths);
  if (host.isNative || paths.has(id.toLowerCase())) return;
  const others = [...paths].filter(([, path]) => path !== storagePath);
  store(STUDENTS_KEY, JSON.stringify({ paths: [...others, [id.toLowerCase(), storagePath]], current: storagePath }));
}

/** Turns to the work of an ID. The first one gets what the browser has already. @param {Host} host @param {string} id */
function changeStudent(host, id) {
  const earlier = rememberedId(host).toLowerCase();
  remember(host, id);
  if (host.isNative) return;
  const paths = new Map(sharedBrowser().paths);
  if (earlier && !paths.has(earlier)) paths.set(earlier, storagePath);
  let current = storagePath;
  if (id) {
    const isTaken = [...paths.values()].includes(storagePath);
    current = paths.get(id.toLowerCase()) ?? (isTaken ? `${siteUrl.pathname}@student-${Date.now()}/` : storagePath);
    paths.set(id.toLowerCase(), current);
  }
  // Every module has computed its keys from the earlier path.
  if (store(STUDENTS_KEY, JSON.stringify({ paths: [...paths], current })) && current !== storagePath) location.reload();
}

/** Makes a field choose whose work the page shows. @param {HTMLInputElement} input @param {Host} host */
export function chooseStudentWith(input, host) {
  if (member) return;
  input.addEventListener("input", () => {
    entered = input.value.trim();
  });
  input.addEventListener("change", () => changeStudent(host, input.value.trim()));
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
  chooseStudentWith(input, host);
  field = input;
  const help = isRequired
    ? t("Check your ID before you start: the exam is graded with the values that belong to it.")
    : t("You can also enter or correct your ID later.");
  return element("label", {}, t("Student ID"), input, element("small", {}, help));
}
