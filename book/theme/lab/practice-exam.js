// The practice exam on the page of the drills. `?exam=3` is its third question, and `?exam=report` its result. Each
// question is a page load, and continues from its own saved work.

import { language, t } from "../book/messages.js";
import { element, isCopy, loadStyle } from "../book/page.js";
import { askToChoose, button, messageOf } from "./controls.js";
import { findWorkerHost } from "./host.js";
import { mount as mountLab, startQuestion } from "./main.js";
import { askOnce } from "./practice-engine.js";
import { beginExam, changePaper, earlierResults, isTimeUp, readPaper } from "./practice-paper.js";

/** @import { Host } from "./connection" */
/** @import { Paper, Plan } from "./practice-paper.js" */

const STYLES = ["workbench.css", "task.css", "finding.css", "practice.css"];

const loadStyles = () => Promise.all(STYLES.map((file) => loadStyle(new URL(file, import.meta.url))));

/** @param {string} label @param {string | number} view */
const linkTo = (label, view, classes = "") =>
  element("a", { class: `button ${classes}`, href: `?exam=${view}` }, label);

/** Creates the buttons that start or continue an exam. @param {Plan} plan */
export async function offerExam(plan) {
  const paper = readPaper();
  const summary = t("Practice exam: {count} questions in {minutes} minutes", {
    count: plan.count,
    minutes: plan.minutes,
  });
  const row = element("p", { class: "practice-offer" }, element("span", {}, summary));
  const host = await findWorkerHost();
  if (!host) {
    row.append(element("code", {}, "labkit drill --exam"));
    return row;
  }
  // A new exam deletes the work of this one, so its report comes first.
  if (paper && !paper.hasEnded) {
    row.append(linkTo(isTimeUp(paper) ? t("Show the report") : t("Continue the exam"), 1, "primary"));
    return row;
  }
  const status = element("span", { class: "muted", role: "status" });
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
      row.after(failure);
    }
    status.textContent = "";
    start.ariaBusy = null;
  };
  const start = button(t("Start an exam"), begin);
  row.append(paper ? linkTo(t("Show the last report"), "report") : "", start, status);
  return row;
}

/** Stores a new exam. Its time starts after the download of the engine. @param {Host} host @param {HTMLElement} status */
async function drawExam(host, status) {
  const seen = await usingStorage(earlierResults);
  const paper = await askOnce(host, { type: "drawExam", language, seen }, ({ loaded, total }) => {
    const megabytes = `${(loaded / 1e6).toFixed(1)} / ${(total / 1e6).toFixed(1)} MB`;
    status.textContent = loaded < total ? `${t("Downloading the cluster")}: ${megabytes}` : "";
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

/** Replaces the page's text if its address names a part of an exam. @param {Plan} plan @param {URLSearchParams} query */
export async function showExam(plan, query) {
  const [main, reviewed] = [document.querySelector("main"), query.get("question")];
  if (!main) return false;
  if (isCopy && reviewed && Object.hasOwn(plan.texts, reviewed)) {
    const start = element("div", { class: "lab-start", "data-lab": reviewed });
    await loadStyles();
    const back = element("p", {}, linkTo(t("Show the last report"), "report", "small"));
    main.replaceChildren(element("h1", {}, t("Practice exam")), back, textOf(plan, reviewed, start));
    await mountLab(start);
    return true;
  }
  const [paper, host] = [readPaper(), await findWorkerHost()];
  if (!paper || !host || !(query.has("exam") || reviewed)) return false;
  await loadStyles();
  for (const link of document.querySelectorAll(".language-switch a")) {
    link.setAttribute("href", link.getAttribute("href") + location.search);
  }
  if (paper.hasEnded || isTimeUp(paper)) {
    const { showReport } = await import("./practice-report.js");
    await showReport(main, plan, paper, host);
    return true;
  }
  const asked = Number(query.get("exam"));
  const [number, total] = [paper.questions[asked - 1] ? asked : 1, paper.questions.length];
  const { lab, drill } = paper.questions[number - 1];
  changePaper(({ questions }) => Object.assign(questions[number - 1], { isOpened: true }));
  const start = element("div", { class: "lab-start" });
  const heading = element("h1", {}, t("Practice exam, question {number} of {total}", { number, total }));
  const text = drill ? ticketOf(drill.application, start) : textOf(plan, lab, start);
  main.replaceChildren(heading, navigation(paper, number), text);
  startQuestion(start, host, lab, { attempt: paper.attempt, number, total });
  return true;
}

/** @param {Plan} plan @param {string} lab @param {HTMLElement} start */
function textOf(plan, lab, start) {
  const text = element("div", { class: "practice-question" });
  text.innerHTML = plan.texts[lab] ?? "";
  return element("div", { "data-application": lab }, start, text);
}

/** @param {string} application @param {HTMLElement} start */
function ticketOf(application, start) {
  const ticket = document.querySelector(`[data-application="${application}"]`) ?? element("div", {});
  ticket.removeAttribute("hidden");
  ticket.querySelector(":scope > h2")?.remove();
  ticket.prepend(start);
  return ticket;
}

/** @param {Paper} paper @param {number} current */
function navigation({ questions }, current) {
  const links = questions.map(({ isOpened, isFlagged }, index) => {
    const link = linkTo(String(index + 1), index + 1, index + 1 === current ? "small primary" : "small");
    link.classList.toggle("opened", Boolean(isOpened));
    link.classList.toggle("flagged", Boolean(isFlagged));
    link.ariaCurrent = index + 1 === current ? "page" : null;
    link.title = isFlagged ? t("Flagged") : isOpened || index + 1 === current ? "" : t("Not opened yet");
    return link;
  });
  const toggle = () => {
    const isFlagged = links[current - 1].classList.toggle("flagged");
    flag.ariaPressed = String(isFlagged);
    changePaper((paper) => Object.assign(paper.questions[current - 1], { isFlagged }));
  };
  const flag = button(t("Flag for later"), toggle, "small");
  flag.ariaPressed = String(Boolean(questions[current - 1].isFlagged));
  return element(
    "nav",
    { class: "practice-navigation", "aria-label": t("Questions") },
    element("div", {}, ...links),
    element("div", {}, flag, button(t("End the exam"), askToEnd, "small")),
  );
}

async function askToEnd() {
  const questions = readPaper()?.questions ?? [];
  /** @param {(question: Paper["questions"][number]) => unknown} isListed */
  const listed = (isListed) => questions.flatMap((own, index) => (isListed(own) ? index + 1 : [])).join(", ") || "–";
  const paragraphs = [
    t("Flagged: {numbers}", { numbers: listed(({ isFlagged }) => isFlagged) }),
    t("Not opened yet: {numbers}", { numbers: listed(({ isOpened }) => !isOpened) }),
  ];
  const choices = [{ value: true, label: t("Show the report") }];
  if (!(await askToChoose(t("End the exam"), paragraphs, choices, t("Continue the exam")))) return;
  changePaper((paper) => Object.assign(paper, { hasEnded: true }));
  location.assign("?exam=report");
}
