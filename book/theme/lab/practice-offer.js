// The buttons that start a practice exam, continue it, or lead to its report.

import { language, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { readRecord } from "../work/record.js";
import { askOnce } from "./ask-engine.js";
import { formatDuration } from "./clock.js";
import { button, messageOf } from "./controls.js";
import { linkToView, placeLabel } from "./practice-controls.js";
import { beginExam, earlierResults, isTimeUp, readPaper, secondsLeft } from "./practice-paper.js";

/** @import { Host } from "./connection" */
/** @import { Paper } from "./practice-paper.js" */

/** @param {HTMLElement} card @param {Host | null} host */
export async function offerExam(card, host) {
  const row = card.querySelector(".practice-offer");
  if (!row) return;
  if (!host) {
    const { unavailableNotice } = await import("./unavailable.js");
    row.append(element("code", {}, "labkit drill --exam"));
    card.after(await unavailableNotice(undefined));
    return;
  }
  const show = () => {
    const paper = readPaper();
    // A new exam deletes the work of this one, so its report comes first.
    row.replaceChildren(...(paper && !paper.hasEnded ? toContinue(paper, show) : toStart(paper, host)));
  };
  show();
  addEventListener("storage", show);
}

/** @param {Paper} paper @param {() => void} onTimeUp */
function toContinue(paper, onTimeUp) {
  const status = element("p", { class: "muted" });
  if (isTimeUp(paper)) {
    status.textContent = t("Time is up");
    return [linkToView(t("Show the report"), "report", "primary"), status];
  }
  const number = paper.current ?? 1;
  const place = placeLabel({ number, total: paper.questions.length });
  const showTime = () => {
    status.textContent = `${place} · ${t("{time} left", { time: formatDuration(1000 * secondsLeft(paper)) })}`;
  };
  const timer = setInterval(() => {
    if (!status.isConnected) clearInterval(timer);
    else if (isTimeUp(paper)) onTimeUp();
    else showTime();
  }, 1000);
  showTime();
  return [linkToView(t("Continue the exam"), number, "primary"), status];
}

/** @param {Paper | null} last @param {Host} host */
function toStart(last, host) {
  const advice = last ? t("A new exam replaces your last report.") : t("The time starts with the first question.");
  const status = element("p", { class: "muted", role: "status" }, advice);
  const failure = element("p", { class: "notice failed", role: "alert" });
  const begin = async () => {
    if (start.ariaBusy) return;
    start.ariaBusy = "true";
    failure.remove();
    try {
      await drawExam(host, status);
      location.assign("?exam=1");
    } catch (error) {
      failure.textContent = messageOf(error);
      status.after(failure);
      status.textContent = advice;
      start.ariaBusy = null;
    }
  };
  const start = button(t("Start an exam"), begin, "primary", "play");
  if (!last) return [start, status];
  const label = t("Show the last report") + (last.score ? ` (${last.score.percent}%)` : "");
  return [start, linkToView(label, "report"), status];
}

/** Stores a new exam. Its time starts after the download of the engine. @param {Host} host @param {HTMLElement} status */
async function drawExam(host, status) {
  const seen = await usingStorage(earlierResults);
  const paper = await askOnce(host, { type: "drawExam", language, seen, record: readRecord() }, ({ loaded, total }) => {
    const megabytes = `${(loaded / 1e6).toFixed(1)} / ${(total / 1e6).toFixed(1)} MB`;
    status.textContent = `${t("Downloading the cluster")}: ${megabytes}`;
  });
  await usingStorage(() => beginExam(paper));
}

/** Replaces an error of the storage with advice. @template T @param {() => T} use @returns {Promise<Awaited<T>>} */
async function usingStorage(use) {
  try {
    return await use();
  } catch (cause) {
    const text = t("A practice exam needs the browser's storage. Allow this site to store data, and try again.");
    throw new Error(text, { cause });
  }
}
