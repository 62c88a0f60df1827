// The review, which replaces the text of Today. `?review` shows its next item, and then its result. `?review=LAB` runs
// the question that is its last item.

import { plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, messageOf, prose } from "../lab/controls.js";
import { askToday } from "./ask-today.js";
import { countDue } from "./days.js";
import { describeDownload, describeNextReview, linkButton, sectionLink } from "./parts.js";
import { hasUnstoredLines } from "./record.js";
import { followingRun, hasEnded, newRun, readRun, TODAY_URL, writeRun } from "./review-run.js";
import { createStep } from "./review-steps.js";

/** @import { Item, Result, Run, Verdict } from "./review-run.js" */

/** @type {Record<Verdict, string>} */
const VERDICTS = {
  right: t("Correct"),
  missed: t("Missed"),
  solved: t("Solved"),
  read: t("Read", { context: "finished" }),
  skipped: t("Skipped", { context: "task" }),
};

export async function showReview() {
  const main = document.querySelector("main");
  if (!main) return;
  document.title = document.title.replace(t("Today"), t("Review", { context: "noun" }));
  const lab = new URLSearchParams(location.search).get("review");
  if (lab) return (await import("./review-question.js")).showQuestion(main, lab);
  const review = new Review(main);
  addEventListener("pageshow", ({ persisted }) => persisted && review.resume());
  await review.resume();
}

class Review {
  #position = element("p", { class: "review-position" });
  #track = element("div", { class: "review-track", "aria-hidden": "true" });
  #body = element("section", { class: "review-body", tabindex: "-1", "aria-labelledby": "review-position" });

  /** @param {HTMLElement} main */
  constructor(main) {
    this.#position.id = "review-position";
    const title = element("h1", {}, t("Review", { context: "noun" }));
    const header = element("header", {}, title, this.#position, linkButton(t("Close"), TODAY_URL, "quiet small"));
    main.replaceChildren(element("div", { class: "review" }, header, this.#track, this.#body));
  }

  /** Continues the review of this tab, or begins one with what is due. */
  async resume() {
    const begun = readRun();
    if (begun) return this.#show(begun);
    const status = element("p", { class: "muted", role: "status" }, t("One moment…"));
    this.#body.replaceChildren(status);
    try {
      const reply = await askToday({ onProgress: (bytes) => status.replaceChildren(describeDownload(bytes)) });
      await this.#begin(newRun(reply?.review.items ?? []));
    } catch (error) {
      const retry = button(t("Try again"), () => this.resume());
      this.#body.replaceChildren(element("p", { class: "notice failed", role: "alert" }, messageOf(error)), retry);
    }
  }

  /** @param {Run} run @returns {Promise<void>} */
  async #show(run) {
    this.#drawTrack(run);
    if (hasEnded(run)) return this.#showEnd(run);
    const index = run.results.length;
    const total = run.items.length;
    const step = await createStep(run.items[index], {
      isLast: index + 1 === total,
      finish: (verdict, question) => {
        run.results[index] = { verdict, question };
        writeRun(run);
        this.#drawTrack(run, index);
      },
      advance: () => this.#show(run),
    });
    // A lab that the reader has finished needs no further click.
    if (run.results.length > index) return this.#show(run);
    this.#position.textContent = t("{number} of {total}", { number: index + 1, total });
    this.#replaceBody(...step);
  }

  /** @param {Run} run */
  #drawTrack({ items, results }, current = results.length) {
    const states = items.map((_, index) => results[index]?.verdict ?? (index === current ? "current" : ""));
    this.#track.replaceChildren(...states.map((state) => element("i", { class: state })));
  }

  /** @param {(Node | string)[]} children */
  #replaceBody(...children) {
    this.#body.replaceChildren(...children);
    this.#body.focus({ preventScroll: true });
    scrollTo(0, 0);
  }

  /** @param {Run} run */
  async #showEnd(run) {
    const { items, results } = run;
    const outlook = element("p", { class: "review-outlook", role: "status" }, t("One moment…"));
    const actions = element("p", { class: "review-actions" }, linkButton(t("Back to Today"), TODAY_URL, "primary"));
    const rows = items.map((item, index) => resultRow(item, results[index]));
    const unstored = t("The browser's storage is full or blocked, so these answers are not saved.");
    this.#position.textContent = "";
    this.#replaceBody(
      element("h2", {}, items.length > 0 ? t("That is the end of this review") : t("Nothing to review")),
      outlook,
      hasUnstoredLines() ? element("p", { class: "notice warning" }, unstored) : "",
      rows.length > 0 ? element("ul", { class: "review-results" }, ...rows) : "",
      actions,
    );
    try {
      const reply = await askToday();
      const review = reply?.review;
      const misses = reply?.topics.flatMap((topic) => topic.misses) ?? [];
      for (const [index, item] of items.entries()) {
        const hadHint = item.kind === "lab" && misses.some(({ hintIn }) => hintIn === item.lab);
        if (hadHint && results[index].verdict === "solved") noteHint(rows[index]);
      }
      outlook.textContent = describeOutlook(review);
      if (review && countDue(review) > 0) {
        actions.append(button(t("Review more"), () => this.#begin(followingRun(run, review))));
      }
    } catch (error) {
      outlook.textContent = messageOf(error);
    }
  }

  /** @param {Run} run */
  #begin(run) {
    if (!hasEnded(run)) writeRun(run);
    return this.#show(run);
  }
}

/** @param {import("../lab/protocol").TodayReply["review"] | undefined} review */
function describeOutlook(review) {
  const count = review ? countDue(review) : 0;
  if (count > 0) {
    return plural(
      "{count} more item is due. It can wait until your next visit.",
      "{count} more items are due. They can wait until your next visit.",
      count,
    );
  }
  if (review?.next) return describeNextReview(review.next);
  return t("No review is scheduled. What you miss in a lab comes back the next day.");
}

/** A solved item returns only because of a hint, which its badge does not show. @param {HTMLElement} row */
function noteHint(row) {
  const note = element("p", { class: "source" }, t("You used a hint, so this returns tomorrow."));
  row.querySelector(".source")?.before(note);
}

/** @param {Item} item @param {Result} result */
function resultRow({ title, section }, { verdict, question = title }) {
  const isLearned = verdict === "right" || verdict === "read";
  const advice = section && !isLearned ? [`${t("Read again:")} `, sectionLink(section)] : [];
  const text = element("div", {}, element("p", {}, ...prose(question)), element("p", { class: "source" }, ...advice));
  return element("li", {}, text, element("span", { class: `badge ${verdict}` }, VERDICTS[verdict]));
}
