// Opens the desk over the wall. Its page is in a frame, and the wall sends its forms, so the token stays here.

import { classUrl } from "../../book/membership.js";
import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { openDialog } from "../../lab/controls.js";
import { showFailure } from "../parts.js";
import { rowButton } from "./table.js";

/** @import { Staff } from "../staff.js" */

/** @param {Staff} staff @param {() => string} lab */
export const deskButton = (staff, lab, classes = "") =>
  rowButton(`desk ${lab()}`, t("Open the desk"), () => openDesk(staff, lab()).catch(showFailure), classes);

/** @param {Staff} staff @param {string} lab */
async function openDesk(staff, lab) {
  const { html } = await staff.submitAtDesk(lab, []);
  const frame = element("iframe", { title: t("Desk"), src: new URL("class/desk/", classUrl).href });
  const dialog = element("dialog", { class: "term-desk", "aria-label": t("Desk") }, frame);
  /** @param {URLSearchParams} fields */
  const send = async (fields) => {
    if (!fields.has("close")) return (await staff.submitAtDesk(lab, [...fields])).html;
    dialog.close("sent");
    await finish(staff, lab, [...fields]);
    return "";
  };
  frame.addEventListener("load", () => {
    frame.contentWindow?.dispatchEvent(new CustomEvent("desk-connect", { detail: { send, html } }));
    frame.contentWindow?.focus();
  });
  dialog.addEventListener("close", () => {
    dialog.remove();
    if (!dialog.returnValue) finish(staff, lab, [["close", "finish"]]);
  });
  document.body.append(dialog);
  dialog.showModal();
}

/** Saving the examples takes a while, so the wall is back before it. @param {Staff} staff @param {string} lab @param {string[][]} fields */
async function finish(staff, lab, fields) {
  try {
    await staff.showChange();
    const { warnings } = await staff.submitAtDesk(lab, fields);
    const notices = warnings.map((warning) => element("p", { class: "notice warning" }, localized(warning)));
    if (notices.length > 0) openDialog(t("Check the examples in the lab"), ...notices);
  } catch (error) {
    showFailure(error);
  }
}
