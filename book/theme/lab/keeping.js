// Asks the browser to keep the reader's work, and tells the reader if it may not or has not.

import { t } from "../book/messages.js";
import { bookUrl, element, siteUrl, store, stored } from "../book/page.js";
import { progressOf } from "../book/progress.js";
import { findHost } from "./host.js";
import { shapeOfWork } from "./shapes.js";
import { isStored, keyOf } from "./storage.js";

const isInFrame = self !== top;
let hasAsked = false;

/** @param {string} label */
const myWork = (label) => element("a", { href: new URL("students/my-work.html#backup", bookUrl).href }, label);

/**
 * Returns `gone` if the browser has a score for a lab, but not the work that earned it.
 * @param {string} lab @param {import("./connection").Host | null} [host]
 * @returns {Promise<"saved" | "gone" | "none">}
 */
export async function stateOfWork(lab, host) {
  const isStarted = progressOf(lab) !== null;
  // The browser stores the playground even under `labkit book serve`.
  const hasWork = host?.isNative && !shapeOfWork(lab) ? null : await isStored(keyOf(lab)).catch(() => null);
  if (hasWork) return "saved";
  if (!isStarted) return "none";
  host ??= await findHost();
  // Work that cannot be read may still exist. The lab reports that failure when it starts.
  return hasWork === false && host && !host.isNative ? "gone" : "saved";
}

export function goneNotice() {
  const text = t(
    "Your work on this lab is no longer in this browser, so the lab starts from the beginning. Your score stays, but only saved work can be submitted.",
  );
  return element("p", { class: "notice warning" }, `${text} `, myWork(t("Restore a backup")));
}

/** Asks for persistent storage. Returns why the work may still be lost, or an empty string. */
export async function askToKeep() {
  // Only a secure context has `storage`. In a frame, the request would be refused or apply to another storage.
  if (isInFrame) {
    return t(
      "This page is inside another page. The browser may store your work only for that page, so it can be missing when you open the book in its own tab.",
    );
  }
  if (await navigator.storage?.persist?.().catch(() => false)) return "";
  return t("This browser may delete your saved work when it needs space, or after a week without a visit.");
}

/** Asks for persistent storage, and shows a refusal after `place` until the reader has seen it once. @param {Element} place */
export async function askToKeepOnce(place) {
  if (hasAsked) return;
  hasAsked = true;
  const key = `labkit-warned:${siteUrl.pathname}:${isInFrame ? "frame" : "storage"}`;
  const risk = await askToKeep();
  if (!risk || stored(key)) return;
  // A link would leave the frame's storage, or the one lab that the frame is for.
  const advice = isInFrame
    ? t("To take it with you, choose Export work in the More menu.")
    : myWork(t("Make a backup"));
  const notice = element("p", { class: "notice lab-risk", role: "status" }, `${risk} `, advice);
  place.after(notice);
  new IntersectionObserver(([{ isIntersecting }]) => isIntersecting && store(key, "1")).observe(notice);
}
