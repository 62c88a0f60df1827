// The three cards at the top of Today: the next lab, the review and the practice exam.

import { plural, t } from "../book/messages.js";
import { bookUrl, element, icon } from "../book/page.js";
import { button, prose } from "../lab/controls.js";
import { readPaper, secondsLeft } from "../lab/practice-paper.js";
import { countDue } from "./days.js";
import { courseLinks, describeLab } from "./lab-table.js";
import { describeNextReview, linkButton } from "./parts.js";
import { hasEnded, REVIEW_URL, readRun } from "./review-run.js";

/**
 * @typedef {import("../lab/protocol").TodayReply["review"]} Review
 * @typedef {object} Content
 * @property {string} title
 * @property {string} text
 * @property {Node | string} [detail]
 * @property {Node | string} [action]
 */

const ICONS = {
  lab: "M4 6l6 6-6 6m9 0h7",
  review: "M20 12a8 8 0 1 1-2.6-5.9L20 8.5M20 3.5v5h-5",
  exam: "M12 6a7.5 7.5 0 1 0 0 15 7.5 7.5 0 0 0 0-15zm0 4v3.5l2.5 1.5M9.5 2.5h5",
};

/** @param {keyof typeof ICONS} kind @param {string} label @param {Content} content */
function card(kind, label, { title, text, detail = "", action = "" }) {
  return element(
    "section",
    { class: `today-card for-${kind}` },
    element("h2", {}, icon(ICONS[kind]), label),
    element("p", { class: "title" }, title),
    element("p", { class: "text" }, ...prose(text)),
    element("div", { class: "foot" }, detail, action),
  );
}

/** @param {number} value @param {number} max @param {string} label */
function meter(value, max, label) {
  const bar = element("progress", { value: `${value}`, max: `${max}`, "aria-hidden": "true" });
  return element("p", { class: "meter" }, bar, label);
}

/** @param {import("../lab/protocol").TodayReply | undefined} reply Nothing for a reader who has not begun. */
export function labCard(reply) {
  const labs = courseLinks().map(describeLab);
  if (labs.length === 0) return "";
  const next = reply ? labs.find(({ lab }) => lab === reply.nextLab) : labs[0];
  if (!next) {
    return card("lab", t("Labs"), {
      title: t("You have finished every lab"),
      text: t("Your best work stays, so you can repeat any of them."),
      action: linkButton(t("Show all labs"), new URL("labs/index.html", bookUrl).href),
    });
  }
  const title = `${next.number} ${next.title}`.trim();
  const text = `${next.session} · ${next.minutes}`;
  if (next.progress) {
    const { points, pointsMax } = next.progress;
    const detail = meter(points, pointsMax, t("{points} of {total} points", { points, total: pointsMax }));
    const action = linkButton(t("Continue the lab"), next.href, "primary");
    return card("lab", t("Where you left off"), { title, text, detail, action });
  }
  const done = labs.filter(({ progress }) => progress && progress.points >= progress.pointsMax).length;
  const detail = meter(done, labs.length, t("{done} of {total} labs", { done, total: labs.length }));
  const action = linkButton(t("Start the lab"), next.href, "primary");
  const isFirst = next.lab === labs[0].lab && done === 0;
  return card("lab", isFirst ? t("First lab") : t("Next lab"), { title, text, detail, action });
}

/** @param {Content} content */
const cardOfReview = (content) => card("review", t("Review", { context: "noun" }), content);

/** @param {Review | undefined} review Nothing for a reader who has not begun. */
export function reviewCard(review) {
  const run = readRun();
  if (run && !hasEnded(run)) {
    const done = run.results.length;
    const total = run.items.length;
    return cardOfReview({
      title: t("Finish your review"),
      text: t("Your answers so far are saved."),
      detail: meter(done, total, t("{done} of {total} done", { done, total })),
      action: linkButton(t("Continue the review"), REVIEW_URL, "primary"),
    });
  }
  if (review && countDue(review) > 0) {
    const size = { first: review.items.length, minutes: review.minutes };
    const minutes =
      review.waiting.length > 0
        ? t("This review has {first} of them, and takes about {minutes} min.", size)
        : t("This review takes about {minutes} min.", size);
    return cardOfReview({
      title: plural("{count} item is due", "{count} items are due", countDue(review)),
      text: `${t("Try again what you missed, before you forget it.")} ${review.state === "due" ? minutes : ""}`,
      action: linkButton(t("Start the review"), REVIEW_URL, "primary"),
    });
  }
  if (review?.next) {
    return cardOfReview({
      title: t("Nothing is due today"),
      text: describeNextReview(review.next),
      action: review.state === "ahead" ? linkButton(t("Go over today's misses"), REVIEW_URL) : intervals(),
    });
  }
  return cardOfReview({
    title: t("Nothing to review"),
    text: t(
      "What you miss in a lab comes back here as a five-minute review: first the next day, then less and less often.",
    ),
    detail: intervals(),
  });
}

/** Illustrates the way from a miss to something known: five reviews, at growing intervals. */
function intervals() {
  const dots = [1, 2, 3, 4, 5].map((step) => element("i", { style: `flex: ${step ** 1.5}` }));
  const ends = [t("Missed"), t("Known")].map((label) => element("span", {}, label));
  return element(
    "div",
    { class: "intervals", "aria-hidden": "true" },
    element("div", {}, element("i"), ...dots),
    ...ends,
  );
}

/** @param {string} status */
export const waitingReviewCard = (status) => cardOfReview({ title: t("Preparing your review"), text: status });

/** @param {string} reason @param {() => void} retry */
export function failedReviewCard(reason, retry) {
  return cardOfReview({ title: t("The review is not available"), text: reason, action: button(t("Try again"), retry) });
}

export function terminalReviewCard() {
  const text = t("This book has no engine for reviews. Run `labkit review`, or open it with `labkit book serve`.");
  return cardOfReview({ title: t("Review in a terminal"), text });
}

export function examCard() {
  const course = document.querySelector(".course[data-exam-questions]");
  if (!(course instanceof HTMLElement)) return "";
  return card("exam", t("Practice exam"), describeExam(course.dataset, new URL("exam.html", bookUrl).href));
}

/** @param {DOMStringMap} rules @param {string} href @returns {Content} */
function describeExam({ examQuestions, examMinutes, examPassPercent }, href) {
  const paper = readPaper();
  if (!paper) {
    return {
      title: t("{count} questions in {minutes} minutes", { count: examQuestions, minutes: examMinutes }),
      text: t("Work without hints or checks. The pass mark is {percent}%.", { percent: examPassPercent }),
      action: linkButton(t("Go to the exam"), href),
    };
  }
  if (!paper.hasEnded && secondsLeft(paper) > 0) {
    const total = paper.questions.length;
    const opened = paper.questions.filter(({ isOpened }) => isOpened).length;
    const number = paper.current ?? 1;
    return {
      title: t("Question {number} of {total}", { number, total }),
      text: t("The clock is running: {minutes} min left.", { minutes: Math.ceil(secondsLeft(paper) / 60) }),
      detail: meter(opened, total, t("{opened} of {total} opened", { opened, total })),
      action: linkButton(t("Continue the exam"), `${href}?exam=${number}`, "primary"),
    };
  }
  if (!paper.score) {
    return {
      title: t("Your exam has ended"),
      text: t("The report explains every question, and adds your misses to the review."),
      action: linkButton(t("Show the report"), `${href}?exam=report`, "primary"),
    };
  }
  const { percent, passPercent, passed } = paper.score;
  return {
    title: t("Last result: {percent}%", { percent }),
    text: passed
      ? t("You passed. The next exam prefers questions that you have not seen.")
      : t("The pass mark is {percent}%. Your misses return in the review.", { percent: passPercent }),
    action: linkButton(t("Go to the exam"), href),
  };
}
