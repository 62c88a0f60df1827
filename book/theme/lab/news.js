// Polls the results of the checks. Evaluating them takes processor time, so polls become rare while nothing changes.

import { localized, t } from "../book/messages.js";
import { messageOf } from "./controls.js";
import { Interrupted } from "./session.js";

/** @import { CheckResults } from "./protocol" */

const PAUSED = t("The checks are paused with the clock.");
const INTERVAL_MIN_MS = 200;
const INTERVAL_MAX_MS = 8000;
const SLOW_MS = 700;

/**
 * Reports each change of the results while the lab runs. Call `refresh` when the reader has done something, and
 * `accept` with the results that another request has returned.
 * @param {import("./session.js").Session} session
 * @param {{ onResults(results: CheckResults): void, onNote(message: string): void, onBusy(isBusy: boolean): void }} listener
 */
export function followChecks(session, { onResults, onNote, onBusy }) {
  let intervalMs = INTERVAL_MIN_MS;
  let reported = "";
  let isPolling = false;
  /** Whether newer results have arrived during the current poll. */
  let isOvertaken = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  /** Drawing the same results again would remove the reader's selection. @param {CheckResults} results */
  function report(results) {
    const json = JSON.stringify({ ...results, exam: results.exam && Math.ceil(results.exam.secondsLeft / 60) });
    if (json !== reported) onResults(results);
    reported = json;
  }

  async function poll() {
    isPolling = true;
    isOvertaken = false;
    // Trials can take seconds, in which the old results must not pass for new ones.
    const slow = setTimeout(onBusy, SLOW_MS, true);
    try {
      // Checks send requests to the cluster. They must not appear among the Raft messages that the reader holds.
      const { paused } = await session.request({ verb: "clock", forwardMs: 0 });
      onNote(paused ? PAUSED : "");
      const update = paused ? null : await session.request({ verb: "news", after: null });
      if (update?.checked.cluster?.pending) onNote(localized(update.checked.cluster.pending));
      if (update && !isOvertaken) report(update.checked);
    } catch (error) {
      if (!(error instanceof Interrupted)) onNote(messageOf(error));
    }
    clearTimeout(slow);
    onBusy(false);
    isPolling = false;
    if (session.isRunning) timer = setTimeout(poll, intervalMs);
    intervalMs = Math.min(1.3 * intervalMs, INTERVAL_MAX_MS);
  }

  function refresh() {
    intervalMs = INTERVAL_MIN_MS;
    if (isPolling) return;
    clearTimeout(timer);
    poll();
  }

  /** @param {CheckResults} results */
  function accept(results) {
    isOvertaken = true;
    report(results);
    refresh();
  }

  session.on("started", () => {
    reported = "";
    refresh();
  });
  return { refresh, accept };
}
