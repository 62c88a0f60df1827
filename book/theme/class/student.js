// What a member sees on every page: their name, announcements, and exams. It also sends their choices in quizzes.

import { classUrl, MEMBER_KEY, member, storagePath } from "../book/membership.js";
import { localized, t } from "../book/messages.js";
import { element, siteUrl, store, stored } from "../book/page.js";
import { formatDuration } from "../lab/clock.js";
import { button } from "../lab/controls.js";
import { askForAddress } from "./move.js";
import { classPage, examBook, linkToLab, loadClassStyle, loadDialogStyle, redraw, setText } from "./parts.js";
import { castVote, follow, remaining, sendPulse, startPulse, status } from "./pulse.js";

/** Older announcements, and exams that open later, are only on the page of the class. */
const NEWS_SECONDS = 2 * 60 * 60;
const NEWS_COUNT_MAX = 3;
/** A shorter outage is not worth a notice. */
const MISSED_PULSES_MAX = 3;
const DISMISSED_KEY = `labkit-dismissed:${storagePath}`;

const dismissed = new Set(JSON.parse(stored(DISMISSED_KEY) ?? "[]"));
const isExamBook = siteUrl.href !== classUrl.href;
/** The edition of the course when this page was opened. @type {string | undefined} */
let ownEdition;

export async function start() {
  if (isExamBook && location.hash === "#exam") {
    const page = linkToLab(siteUrl.pathname.split("/").at(-2) ?? "")?.getAttribute("href");
    if (page) return location.replace(page);
  }
  // The student has left in another tab, or before going back to this page.
  const checkMember = () => stored(MEMBER_KEY) !== JSON.stringify(member) && location.reload();
  for (const type of ["storage", "pageshow"]) addEventListener(type, checkMember);
  document.addEventListener("predicted", ({ target }) => vote(/** @type {Element} */ (target)));
  startPulse();
  // Nothing can be loaded any more once the class has moved.
  await Promise.all([loadClassStyle(), loadDialogStyle()]);
  const name = element(
    "a",
    { class: "button quiet class-name", href: classPage },
    element("span", {}, member?.name ?? ""),
  );
  document.getElementById("open-search")?.before(name);
  const news = element("div", { class: "class-news", role: "status" });
  document.body.append(news);
  const showNews = () => redraw(news, ...listNews(showNews));
  follow(() => {
    name.classList.toggle("troubled", Boolean(status.problems.pulse || status.problems.work));
    setText(name.children[0], status.pulse?.student.name || (member?.name ?? ""));
    showNews();
    const place = document.querySelector(".lab-start");
    if (status.pulse?.records[place?.getAttribute("data-lab") ?? ""]) {
      place?.querySelector(":scope > .button span")?.replaceChildren(t("Continue the lab"));
    }
  });
  setInterval(countDown, 1000);
}

/** The number before a choice lets the wall add up the votes of all languages. @param {Element} option */
function vote(option) {
  const quiz = /** @type {Element} */ (option.closest(".quiz"));
  const page = document.querySelector("[data-page]")?.getAttribute("data-page");
  const textOf = (/** @type {Element | null} */ part) => (part?.textContent ?? "").replace(/\s+/g, " ").trim();
  const question = [...quiz.querySelectorAll(":scope > p:not(.label)")].map(textOf).join(" ");
  const number = [...quiz.querySelectorAll(".options > li")].indexOf(option) + 1;
  castVote({
    quiz: `${page}#${[...document.querySelectorAll(".quiz")].indexOf(quiz) + 1}`,
    question: question.slice(-300),
    choice: `${number}. ${textOf(option.querySelector("button > span"))}`.slice(0, 200),
  });
}

/** Returns the link to an open exam, or the countdown. @param {import("./protocol").Exam} exam */
export function examAction({ lab, state, secondsUntilOpen }) {
  if (state === "closed") return element("span", { class: "badge" }, t("Closed"));
  if (state === "open") {
    return element(
      "a",
      { class: "button primary small", href: `${examBook(lab)}#exam`, "data-key": lab },
      t("Go to the exam"),
    );
  }
  if (!secondsUntilOpen) return element("span", { class: "badge" }, t("Not open yet"));
  return element("span", { class: "badge accent", role: "timer", "data-exam": lab }, opensIn(secondsUntilOpen));
}

/** @param {number | null} seconds */
const opensIn = (seconds) => t("Opens in {time}", { time: formatDuration(1000 * remaining(seconds)) });

function countDown() {
  for (const { lab, state, secondsUntilOpen } of status.pulse?.exams ?? []) {
    if (state !== "scheduled" || !secondsUntilOpen) continue;
    for (const badge of document.querySelectorAll(`[data-exam="${CSS.escape(lab)}"]`))
      setText(badge, opensIn(secondsUntilOpen));
    if (remaining(secondsUntilOpen) === 0 && !status.problems.pulse) sendPulse();
  }
}

/** @param {() => void} onDismiss */
function listNews(onDismiss) {
  /** @param {string} key @param {string} title @param {string} text @param {Node | string} [action] */
  const item = (key, title, text, action = "") => {
    if (dismissed.has(key)) return "";
    const dismiss = () => {
      dismissed.add(key);
      // A problem is shown again on the next page.
      store(DISMISSED_KEY, JSON.stringify([...dismissed].filter((key) => !key.startsWith("problem"))));
      onDismiss();
    };
    const close = button(t("Dismiss"), dismiss, "small quiet icon", "close");
    close.dataset.key = key;
    return element("div", {}, element("p", {}, element("strong", {}, title), text), action, close);
  };
  // That page shows all of this itself.
  if (location.href.split(/[?#]/)[0] === classPage) return [];
  const open = (/** @type {string} */ href) =>
    element("a", { class: "button small", href }, t("Open", { context: "verb" }));
  if (status.isRevoked) return [item("problem", t("Your work is not being sent"), REVOKED, open(classPage))];
  const { now = "", announcements = [], exams = [], released = [], student, edition } = status.pulse ?? {};
  ownEdition ??= edition;
  const changed = t("Reload this page to get the new version. Your work stays.");
  const reload = button(t("Reload"), () => location.reload(), "small");
  const outage = t("Your work is saved in this browser, and is sent when the server is back.");
  const isNear = (/** @type {import("./protocol").Exam} */ { state, secondsUntilOpen: seconds }) =>
    !isExamBook && (state === "open" || (state === "scheduled" && seconds && seconds < NEWS_SECONDS));
  return [
    isUnreachable() ? item("problem server", t("The class server cannot be reached."), outage, moveButton()) : "",
    student?.hasLeft ? item("problem left", t("You are no longer in this class"), HAS_LEFT) : "",
    edition !== ownEdition ? item(`edition ${edition}`, t("The course has changed"), changed, reload) : "",
    released.length > 0 && !isExamBook
      ? item(`grades ${released}`, t("Grades"), t("Your instructor has released grades."), open(classPage))
      : "",
    ...exams
      .filter(isNear)
      .map((exam) =>
        item(`${exam.lab} ${exam.state} ${exam.opens}`, t("Exam"), localized(exam.title), examAction(exam)),
      ),
    ...announcements
      .filter(({ at }) => Date.parse(now) - Date.parse(at) < 1000 * NEWS_SECONDS)
      .sort((one, other) => Date.parse(one.at) - Date.parse(other.at))
      .slice(-NEWS_COUNT_MAX)
      .map(({ id, at, text }) => item(`${id} ${at}`, t("Announcement"), text)),
  ];
}

export const isUnreachable = () => status.missedPulses >= MISSED_PULSES_MAX;

export const moveButton = () => button(t("New address…"), askForAddress, "small");

export const HAS_LEFT = t(
  "Your work is still saved, but you get no exams. If that is a mistake, tell your instructor.",
);

export const REVOKED = t(
  "Your link is no longer valid. Ask your instructor for a new one. Your work stays in this browser.",
);

/** @type {Record<import("./outbox.js").State, [label: string, badge: string]>} */
export const STATES = {
  saved: [t("Saved"), "passed"],
  waiting: [t("Waiting to send"), "warning"],
  late: [t("Sent too late"), "failed"],
  refused: [t("Not sent"), "failed"],
};
