// Explains why no lab runs in the page, what works instead, and how to get the engine.

import { classUrl, member } from "../book/membership.js";
import { language, t } from "../book/messages.js";
import { element, siteUrl } from "../book/page.js";
import { isDrill, lacksEngine } from "../engine/edition.js";
import { prose } from "./controls.js";

/** @param {(Node | string)[][]} paragraphs */
function notice(...paragraphs) {
  const children = paragraphs.map((parts) => element("p", {}, ...parts));
  return element("div", { class: "notice warning lab-unavailable" }, ...children);
}

/** Creates the notice for a book without the engine. @param {(Node | string)[]} advice What works instead. */
export function missingEngineNotice(advice) {
  const cause = t("This book was built without the engine for browsers, so its labs do not run here.");
  const cure = t(
    "To add the engine, the book's publisher runs `./scripts/install` in labkit's repository, and then builds or serves the book again.",
  );
  return notice([element("strong", {}, cause), " ", ...advice], prose(cure));
}

/**
 * Creates the notice for a page that has found no host.
 * @param {string | undefined} lab Its name, a placeholder for any lab, or nothing for the playground.
 */
export async function unavailableNotice(lab) {
  const advice = prose(t("Use labkit in your own terminal, or open the book with `labkit book serve`."));
  if (location.protocol === "file:") {
    const cause = t("Labs do not run in a book that is opened as a file.");
    return notice([element("strong", {}, cause), " ", ...advice]);
  }
  if (!(await lacksEngine())) {
    return notice([t("The lab could not be downloaded. Check your connection and try again.")]);
  }
  return missingEngineNotice(member && lab && !isDrill(lab) ? adviceForMember(lab) : advice);
}

/** Joining in the browser does not join the student's terminal. @param {string} lab */
function adviceForMember(lab) {
  const isExam = siteUrl.href !== classUrl.href;
  const command = isExam ? `labkit join --exam ${lab}` : `labkit shell ${lab}`;
  const text = t(
    "To send work to your instructor, run `labkit join LINK` in a terminal, and then `{command}` in the folder that it creates.",
    { command },
  );
  const href = new URL(`${language}/students/class.html`, classUrl).href;
  return [...prose(text), " ", element("a", { href }, t("Get your link"))];
}
