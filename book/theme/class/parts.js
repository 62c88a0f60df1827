// Elements and addresses that the pages of a class share.

import { classUrl } from "../book/membership.js";
import { dateAndTime, language, t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { button, messageOf, openDialog } from "../lab/controls.js";

export const classPage = new URL(`${language}/students/class.html`, classUrl).href;

export const loadClassStyle = () => loadStyle(new URL("class.css", import.meta.url));

/** The style of the workbench includes that of its dialogs. */
export const loadDialogStyle = () => loadStyle(new URL("../lab/workbench.css", import.meta.url));

/** Finds the page of a lab in the contents of a book. @param {string} lab @param {Document} [page] */
export const linkToLab = (lab, page = document) =>
  page.querySelector(`#book-contents a[href$="/${CSS.escape(lab)}/index.html"]`);

/** @param {string} lab */
export const examBook = (lab) => new URL(`class/exam/${lab}/${language}/index.html`, classUrl).href;

/** The next user of this browser must not be able to read an exam from its cache. */
export async function forgetExamPages() {
  // A page without HTTPS has no caches.
  for (const name of (await globalThis.caches?.keys()) ?? []) {
    const cache = await caches.open(name);
    const pages = (await cache.keys()).filter(({ url }) => url.startsWith(`${classUrl}class/exam/`));
    await Promise.all(pages.map((page) => cache.delete(page)));
  }
}

/** @param {unknown} error */
export function showFailure(error) {
  openDialog(t("That did not work"), element("p", { class: "notice failed" }, messageOf(error)));
}

/** @param {string} time */
export const formatTime = (time) => dateAndTime(new Date(time));

/**
 * Replaces the children of an element unless they are the same. The element with the same `data-key` keeps the focus.
 * @param {Element} parent @param {(Node | string)[]} children
 */
export function redraw(parent, ...children) {
  const next = /** @type {Element} */ (parent.cloneNode());
  next.append(...children.filter(Boolean));
  if (next.isEqualNode(parent)) return;
  const key = parent.querySelector(":focus")?.getAttribute("data-key");
  parent.replaceChildren(...next.childNodes);
  const focused = key && parent.querySelector(`[data-key="${CSS.escape(key)}"]`);
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
}

/** @param {Element} element @param {string} text */
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Creates a field with a secret link, which can be copied without showing it. @param {string} link */
export function linkField(link, label = t("Personal link")) {
  const input = element("input", { type: "password", value: link, readonly: "", "aria-label": label });
  const show = () => {
    input.type = "text";
    input.select();
  };
  const copy = async () => {
    const { type } = input;
    show();
    // A page without HTTPS has no `navigator.clipboard`.
    if (!document.execCommand("copy")) return;
    input.type = type;
    copyButton.textContent = t("Copied");
    copyButton.focus();
  };
  const copyButton = button(t("Copy"), copy);
  return element("div", { class: "class-row" }, input, copyButton, button(t("Show"), show));
}

/**
 * Creates a form that runs an action, and shows its error.
 * @param {(Node | string)[]} fields @param {string} label @param {() => Promise<unknown>} action
 */
export function form(fields, label, action, classes = "primary") {
  const submit = element("button", { class: `button ${classes}` }, label);
  const failure = element("p", { class: "notice failed", role: "alert", hidden: "" });
  const made = element("form", { class: "class-row" }, ...fields, submit, failure);
  made.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (submit.ariaBusy) return;
    submit.ariaBusy = "true";
    failure.hidden = true;
    try {
      await action();
    } catch (error) {
      failure.textContent = messageOf(error);
      failure.hidden = false;
    }
    submit.ariaBusy = null;
  });
  return made;
}
