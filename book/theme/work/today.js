// The top of the page "Today": what to do next, and what the reader knows. It appears at once from what the browser has
// stored, and again when the engine has answered.

import { language, t } from "../book/messages.js";
import { element, isServedByLabkit, loadStyle } from "../book/page.js";
import { lacksEngine } from "../engine/edition.js";
import { messageOf, redraw } from "../lab/controls.js";
import { askToday, hasHistory, lastReply } from "./ask-today.js";
import { examCard, failedReviewCard, labCard, reviewCard, terminalReviewCard, waitingReviewCard } from "./cards.js";
import { describeDownload } from "./parts.js";
import { forgetRun, hasEnded, isReviewPage, readRun } from "./review-run.js";
import { emptyKnowledge, knowledge } from "./topics.js";

/** @import { TodayReply } from "../lab/protocol" */

/** @param {HTMLElement} place */
export async function mount(place) {
  if (document.documentElement.classList.contains("print")) return;
  await loadStyle(new URL("today.css", import.meta.url));
  if (isReviewPage()) return (await import("./review.js")).showReview();
  const today = new Today(place);
  // A restored backup changes everything on this page.
  addEventListener("labkit-restored", () => today.refresh());
  addEventListener("pageshow", ({ persisted }) => persisted && today.refresh());
  document.addEventListener("visibilitychange", () => document.hidden || today.refresh());
  await today.refresh();
}

/** Whether another try would fail too. */
async function hasNoHost() {
  if (await isServedByLabkit()) return false;
  return location.protocol === "file:" || lacksEngine();
}

class Today {
  #date = element("p", { class: "today-date" });
  #cards = element("div", { class: "today-cards" });
  #knowledge = element("section", { class: "today-knowledge" });
  /** @type {Set<string>} */
  #unfolded = new Set();
  /** Only the latest refresh may draw. */
  #refreshes = 0;
  #place;

  /** @param {HTMLElement} place */
  constructor(place) {
    this.#place = place;
    place.append(this.#date, this.#cards, this.#knowledge);
  }

  async refresh() {
    const turn = ++this.#refreshes;
    const run = readRun();
    if (run && hasEnded(run)) forgetRun();
    const stored = lastReply();
    const isWaiting = !stored && hasHistory();
    /** @param {{ loaded: number, total: number }} bytes */
    const onProgress = (bytes) => isWaiting && this.#drawCards(waitingReviewCard(describeDownload(bytes)));
    this.#place.ariaBusy = "true";
    const date = new Date().toLocaleDateString(language, { weekday: "long", month: "long", day: "numeric" });
    // The stored reply lacks whatever the reader has done since.
    this.#date.textContent = stored ? t("Updating…") : date;
    this.#drawCards(reviewCard(stored?.review), stored);
    onProgress({ loaded: 0, total: 0 });
    this.#drawKnowledge(stored);
    try {
      const reply = await askToday({ onProgress });
      if (turn !== this.#refreshes) return;
      this.#drawCards(reviewCard(reply?.review), reply);
      this.#drawKnowledge(reply);
    } catch (error) {
      const needsTerminal = await hasNoHost();
      if (turn !== this.#refreshes) return;
      const review = needsTerminal ? terminalReviewCard() : failedReviewCard(messageOf(error), () => this.refresh());
      this.#drawCards(review, stored);
    }
    this.#date.textContent = date;
    this.#place.ariaBusy = null;
  }

  /** @param {HTMLElement} review @param {TodayReply} [reply] */
  #drawCards(review, reply) {
    // Only the engine knows the next lab of a reader who has begun.
    const lab = reply || !hasHistory() ? labCard(reply) : "";
    redraw(this.#cards, lab, review, examCard());
  }

  /** @param {TodayReply | undefined} reply */
  #drawKnowledge(reply) {
    redraw(this.#knowledge, ...(reply ? knowledge(reply, this.#unfolded) : emptyKnowledge()));
  }
}
