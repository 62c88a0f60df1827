// Covers the terminals while the lab is not running. It shows the progress of the start, or the reason and what to do.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, prose } from "./controls.js";
import { mayStartExamOver } from "./reset.js";
import { hasWork } from "./storage.js";
import { exportWork } from "./work.js";

/** @import { Halt } from "./connection" */
/** @import { Session } from "./session.js" */

/** Most moves in the history end within this time. A cover would only flash. */
const BRIEF_MS = 1000;
const RETRY = t("Try again");

/** @type {Record<Halt["reason"], [title: string, action: string]>} */
const HALTS = {
  stopped: [t("The lab has stopped"), t("Continue")],
  failed: [t("The lab could not start"), RETRY],
  rejected: [t("Your saved work does not fit this lab"), RETRY],
  newer: [t("Your work is from a newer labkit"), RETRY],
  download: [t("The download was interrupted"), RETRY],
  unsupported: [t("Unsupported browser"), RETRY],
  crash: [t("The lab cannot continue"), RETRY],
  disconnected: [t("No connection to labkit"), RETRY],
  taken: [t("This lab is open in another tab"), t("Continue here")],
};

/** @param {Session} session @param {() => void} close */
export function cover(session, close) {
  const title = element("p", { class: "title", role: "status" });
  const bar = element("progress", { "aria-label": t("Progress") });
  const detail = element("p", { class: "detail" });
  const actions = element("div", { class: "lab-actions" });
  const made = element("div", { class: "lab-cover" }, title, bar, detail, actions);
  let briefTimer = 0;

  /** @param {string} heading @param {string} text @param {HTMLElement[]} buttons */
  const show = (heading, text, buttons = []) => {
    if (title.textContent !== heading) title.textContent = heading;
    detail.replaceChildren(...prose(text));
    actions.replaceChildren(...buttons);
    bar.hidden = buttons.length > 0;
    bar.removeAttribute("value");
    made.hidden = false;
    clearTimeout(briefTimer);
    made.classList.remove("brief");
  };

  const starting = t("Starting the cluster");
  session.on("connecting", ({ loaded = 0, total = 0 }) => {
    if (loaded >= total) return show(starting, "");
    show(t("Downloading the cluster"), `${(loaded / 1e6).toFixed(1)} / ${(total / 1e6).toFixed(1)} MB`);
    bar.value = loaded / total;
  });
  session.on("replaying", ({ done, total }) => {
    show(t("Restoring your work"), "");
    if (total > 0) bar.value = done / total;
  });
  session.on("restarting", () => {
    show(starting, "");
    made.classList.add("brief");
    briefTimer = window.setTimeout(() => made.classList.remove("brief"), BRIEF_MS);
  });
  session.on("started", () => {
    clearTimeout(briefTimer);
    made.hidden = true;
  });
  session.on("halted", ({ reason, message }) => {
    const [heading, action] = HALTS[reason];
    const buttons = [button(action, () => session.connect(), "primary"), ...rescue(session, reason)];
    const isOfOtherVersion = session.isCopy && reason === "rejected";
    show(isOfOtherVersion ? t("The work in this link does not fit this lab") : heading, message, [
      ...buttons,
      button(t("Close"), close, "quiet"),
    ]);
    buttons[0].focus({ preventScroll: true });
  });
  return made;
}

/** Returns the buttons for work that may be the reason why the lab does not start. @param {Session} session @param {Halt["reason"]} reason */
function rescue(session, reason) {
  const { work } = session;
  if (!work || !hasWork(work)) return [];
  if (reason !== "rejected" && reason !== "crash") {
    return work.isUnsaved ? [button(t("Export work"), () => exportWork(session))] : [];
  }
  const startOver = async () => {
    if (work.summary?.bestPoints === null && !(await mayStartExamOver())) return;
    await exportWork(session);
    await session.connect({ startsOver: true });
  };
  return [button(t("Export it and start over"), startOver)];
}
