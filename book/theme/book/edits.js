// Under `labkit book serve`, reloads the page when the book has been built again, and shows the errors in the course's files.

import { language, t } from "./messages.js";
import { element, stored } from "./page.js";

/** @typedef {{ edition: number, problem: string | null }} Edits */

const POLL_INTERVAL_MS = 250;

/** Resolves to `null` if the course has no files that can change, and rejects if the server has gone. @returns {Promise<Edits | null>} */
async function ask() {
  const query = new URLSearchParams({ lang: language, token: stored("labkit-token") ?? "" });
  return (await fetch(`/edits?${query}`, { cache: "no-store" })).json();
}

export async function follow() {
  const details = element("pre");
  const heading = element("p", {}, t("The course's files have errors. This page shows what could be built."));
  const notice = element("div", { class: "notice warning edit-problem", role: "alert" }, heading, details);
  let edits = await ask();
  const shown = edits?.edition;
  while (edits) {
    if (edits.edition !== shown) return location.reload();
    if (!edits.problem) notice.remove();
    else if (!notice.isConnected || details.textContent !== edits.problem) {
      details.textContent = edits.problem;
      document.body.append(notice);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    if (!document.hidden) edits = await ask().catch(() => null);
  }
}
