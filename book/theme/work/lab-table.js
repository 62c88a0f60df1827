// Reads the page's table of labs.

import { labOfLink, progressOf } from "../book/progress.js";

/** Returns the links of the table of labs, in the order of the course. */
export const courseLinks = () => [...document.querySelectorAll(".course .session:not(.work-drills) li a")];

/** @param {Element} link */
export function describeLab(link) {
  const lab = labOfLink(link);
  /** @param {string} selector */
  const textOf = (selector) => link.querySelector(selector)?.textContent ?? "";
  const session = link.closest(".session")?.querySelector(".label")?.firstChild?.textContent ?? "";
  return {
    lab,
    href: link.getAttribute("href") ?? "",
    number: textOf(".number"),
    title: textOf(".title"),
    minutes: textOf(".minutes"),
    session: session.replace(/^\d+\. /, "").trim(),
    progress: progressOf(lab),
  };
}
