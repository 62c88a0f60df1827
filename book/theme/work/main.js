// The page "My work". It adds the state of the saved work and the downloads to the table of labs.

import { member } from "../book/membership.js";
import { dateAndTime, plural, t } from "../book/messages.js";
import { bookUrl, element, loadStyle } from "../book/page.js";
import { labOfLink, labsWithProgress, progressOf, renderProgress } from "../book/progress.js";
import { isDrill } from "../engine/edition.js";
import { hasWholeBook, storeWholeBook } from "../engine/offline.js";
import { askEngine } from "../lab/ask-engine.js";
import { button, download, messageOf, prose, redraw } from "../lab/controls.js";
import { findHost } from "../lab/host.js";
import { askToKeep } from "../lab/keeping.js";
import { shapeOfWork } from "../lab/shapes.js";
import { listWork } from "../lab/storage.js";
import { rememberStudent, studentId, studentInput } from "../lab/student.js";
import { unavailableNotice } from "../lab/unavailable.js";
import { readLabs, writeBackup, zipExports } from "./backup.js";
import { restore } from "./restore.js";

/** @import { Host, WorkerHost } from "../lab/connection" */
/** @import { Head } from "../lab/storage.js" */

const LATEST_COUNT = 4;

/** What the engine has said about journals of release 0.1.0, by their text. @type {Map<string, Head["summary"]>} */
const releasedSummaries = new Map();

/** @param {HTMLElement} place */
export async function mount(place) {
  if (document.documentElement.classList.contains("print")) return;
  const host = await findHost();
  if (!host) {
    const text = t(
      "`labkit shell LAB` saves your work on your computer, and `labkit submit --all` packs it for your instructor.",
    );
    place.append(await unavailableNotice("LAB"), member ? "" : element("p", {}, ...prose(text)));
    return;
  }
  if (host.isNative) {
    const text = t(
      "With this book, your work is saved on your computer and not in the browser. Submit it from each lab.",
    );
    place.append(element("p", { class: "notice" }, text));
    return;
  }
  await Promise.all(["../lab/workbench.css", "work.css"].map((path) => loadStyle(new URL(path, import.meta.url))));
  const input = studentInput(studentId(host), true);
  input.addEventListener("input", () => rememberStudent(host, input.value.trim()));
  const [drills, problems] = [drillsSection(), element("div", {})];
  const latest = element("div", {});
  const refresh = async () => {
    if (input.value.trim() !== studentId(host)) input.value = studentId(host);
    const labs = await listWork().catch(() => undefined);
    problems.replaceChildren(showLabs(labs, drills, studentId(host)));
    redraw(latest, latestWork());
    // This may have to download the engine, so the table does not wait for it.
    if (labs) summarizeReleased(labs).then((hasNews) => hasNews && void refresh(), console.error);
  };
  document.querySelector(".course")?.append(drills);
  for (const session of document.querySelectorAll(".course .session")) {
    const status = statusLine();
    const save = action(t("Download"), status, () => downloadLabs([...session.querySelectorAll("li a")], input));
    save.classList.add("small");
    save.setAttribute(
      "aria-label",
      t("Download {name}", { name: session.querySelector(".label")?.firstChild?.textContent?.trim() }),
    );
    session.querySelector(".label")?.append(save);
    session.querySelector("ol")?.before(status);
  }
  const sent = element("p", { class: "notice" }, t("Your work goes to the class server, so you submit no file."));
  place.append(problems, latest, member ? sent : submitCard(input), backupCard(host, refresh), offlineCard());
  input.addEventListener("change", refresh);
  for (const type of ["focus", "pageshow"]) addEventListener(type, refresh);
  await refresh();
}

/** Returns whether there are new summaries. @param {Map<string, Head>} labs */
async function summarizeReleased(labs) {
  const journals = [...labs.values()]
    .flatMap(({ released }) => released ?? [])
    .filter((text) => !releasedSummaries.has(text));
  for (const journal of journals) releasedSummaries.set(journal, undefined);
  const answers = await askEngine(journals.map((journal) => ({ copies: [journal], action: { verb: "summarize" } })));
  for (const [index, answer] of answers.entries()) {
    if ("done" in answer) releasedSummaries.set(journals[index], answer.done.summary);
  }
  return answers.length > 0;
}

const statusLine = () => element("p", { class: "work-status", role: "status" });

/** Creates a button whose action returns a report. @param {string} label @param {HTMLElement} status @param {() => Promise<string>} run */
function action(label, status, run) {
  const made = button(label, async () => {
    if (made.ariaBusy) return;
    made.ariaBusy = "true";
    await report(status, run);
    made.ariaBusy = null;
  });
  return made;
}

/** @param {HTMLElement} status @param {() => Promise<string>} run */
async function report(status, run) {
  status.classList.remove("failed");
  status.textContent = t("One moment…");
  try {
    status.textContent = await run();
  } catch (error) {
    status.classList.add("failed");
    status.textContent = messageOf(error);
  }
}

/** @param {string} title @param {HTMLElement} text @param {HTMLElement[]} controls @param {HTMLElement} status */
function card(title, text, controls, status) {
  const row = element("div", { class: "work-controls" }, ...controls);
  return element("section", { class: "card" }, element("h2", {}, title), text, row, status);
}

/** Replaces what file systems refuse. @param {string} student */
const fileStem = (student) => student.replace(/[\p{Cc}\\/:*?"<>|]/gu, "_");

/** `labkit grade` takes the student's ID from the name of the file. @param {Element[]} links @param {HTMLInputElement} input */
async function downloadLabs(links, input) {
  const [labs, student] = [await readLabs(), input.value.trim()];
  const wanted = links.map(labOfLink);
  const saved = [...labs].filter(([lab, { work }]) => work && wanted.includes(lab));
  if (saved.length === 0) throw new Error(t("This browser has no work for these labs."));
  if (!input.reportValidity()) throw new Error(t("Enter your student ID first. The file is named after it."));
  const name = `${fileStem(student)}.zip`;
  const { zip, count, problems } = await zipExports(saved, student);
  if (count === 0) throw new Error(problems.join("\n"));
  download(name, zip);
  const content = t("{name} contains your work on {count} of {total} labs.", { name, count, total: links.length });
  if (problems.length > 0) throw new Error([content, ...problems].join("\n"));
  return content;
}

/** @param {HTMLInputElement} input */
function submitCard(input) {
  const status = statusLine();
  const save = action(t("Download the whole course"), status, () => downloadLabs(courseLinks(), input));
  save.classList.add("primary");
  const text = element(
    "p",
    {},
    t("Send one ZIP file to your instructor: the whole course, or one session from the list below."),
  );
  return card(t("Submit your work"), text, [element("label", {}, t("Student ID"), input), save], status);
}

/** @param {WorkerHost} host @param {() => Promise<void>} refresh */
function backupCard(host, refresh) {
  const [status, text] = [statusLine(), element("p", {}, t("A backup contains your work, scores, drills and ID."))];
  askToKeep().then((risk) => text.append(" ", risk || t("This browser keeps them until you delete the site's data.")));
  const save = action(t("Make a backup"), status, async () => {
    const [labs, student] = [await readLabs(), studentId(host)];
    if (labs.size === 0) throw new Error(t("This browser has no work for these labs."));
    // Swedish writes the local date as 2026-03-31.
    const name = `${fileStem(student) || "labkit"}-backup-${new Date().toLocaleDateString("sv")}.json`;
    download(name, writeBackup({ student, labs }, host.release));
    return t("Keep {name} outside this browser.", { name });
  });
  const input = element("input", { type: "file", accept: ".json,.zip", hidden: "" });
  input.addEventListener("change", async () => {
    const [file] = input.files ?? [];
    input.value = "";
    if (!file) return;
    await report(status, async () => {
      const lines = await restore(file, host, (lab) => titleOf(lab, host));
      await refresh();
      return lines.join("\n");
    });
  });
  return card(t("Backup"), text, [save, button(t("Restore a backup"), () => input.click()), input], status);
}

function offlineCard() {
  const [status, stored] = [statusLine(), t("The whole book is stored in this browser.")];
  if (!("serviceWorker" in navigator)) {
    return card(
      t("Offline"),
      element("p", {}, t("This browser can store the book only if its address begins with https://.")),
      [],
      status,
    );
  }
  const bar = element("progress", { "aria-label": t("Progress"), hidden: "" });
  const keep = action(t("Keep the book for offline use"), status, async () => {
    bar.hidden = false;
    try {
      await storeWholeBook((share) => bar.setAttribute("value", `${share}`));
      return stored;
    } catch (error) {
      const text = t("The book is not stored completely. Check your connection and free space, and try again.");
      throw new Error(`${text} (${messageOf(error)})`);
    } finally {
      bar.hidden = true;
    }
  });
  hasWholeBook().then((isStored) => isStored && status.append(stored));
  return card(
    t("Offline"),
    element("p", {}, t("Store all pages and labs, so that they open without a connection.")),
    [keep, bar],
    status,
  );
}

const courseLinks = () => [...document.querySelectorAll(".course .session:not(.work-drills) li a")];

/** @param {string} drill */
const drillTitle = (drill) => t("Drill {number}", { number: drill.replace("drill-", "") });

/** @param {string} lab @param {Host} host */
function titleOf(lab, host) {
  if (!lab) return t("Playground");
  if (shapeOfWork(lab)) return `${t("Playground")} (${shapeOfWork(lab)})`;
  if (isDrill(lab) && host.canRun(lab)) return drillTitle(lab);
  return courseLinks()
    .find((link) => labOfLink(link) === lab)
    ?.querySelector(".title")?.textContent;
}

/** Repeats the rows of the labs that the reader has worked on last, because the table may have them far down. */
function latestWork() {
  const changedAt = (/** @type {Element} */ link) => progressOf(labOfLink(link))?.changed ?? 0;
  const links = [...document.querySelectorAll(".course li a")].filter((link) => changedAt(link) > 0);
  if (links.length === 0) return "";
  links.sort((one, other) => changedAt(other) - changedAt(one));
  const rows = links.slice(0, LATEST_COUNT).map((link) => element("li", {}, link.cloneNode(true)));
  const label = element("p", { class: "label" }, t("Your latest work"));
  return element("section", { class: "session work-latest" }, label, element("ol", {}, ...rows));
}

function drillsSection() {
  const label = element("p", { class: "label" }, t("Drills"));
  return element("section", { class: "session work-drills", hidden: "" }, label, element("ol", {}));
}

/** @param {string} drill */
function drillRow(drill) {
  const href = new URL(`drills.html?drill=${drill.replace("drill-", "")}`, bookUrl).href;
  const cost = element("span", { class: "cost" }, element("span", { class: "points" }));
  const parts = [element("span", { class: "mark" }), element("span", { class: "title" }, drillTitle(drill)), cost];
  return element("li", {}, element("a", { href, "data-lab": drill }, ...parts));
}

/**
 * Shows the state of each lab in the table, and returns a notice if something is wrong.
 * @param {Map<string, Head> | undefined} labs @param {HTMLElement} drills @param {string} student
 */
function showLabs(labs, drills, student) {
  if (!labs) return element("p", { class: "notice failed" }, t("The browser does not let this page save data."));
  const rows = [...new Set([...labs.keys(), ...labsWithProgress()])].filter(isDrill).sort().map(drillRow);
  if (rows.length !== drills.querySelectorAll("li").length) drills.querySelector("ol")?.replaceChildren(...rows);
  drills.hidden = rows.length === 0;
  renderProgress();
  let gone = 0;
  for (const link of document.querySelectorAll(".course li a")) {
    const head = labs.get(labOfLink(link));
    const progress = progressOf(labOfLink(link));
    if (progress && !head) gone += 1;
    link.querySelector(".minutes, .work-state")?.remove();
    link.querySelector(".cost")?.before(element("span", { class: "work-state" }, ...describe(head, progress, student)));
  }
  if (gone === 0) return "";
  const text = plural(
    "The work on {count} lab is no longer in this browser. Restore a backup, or do the lab again.",
    "The work on {count} labs is no longer in this browser. Restore a backup, or do the labs again.",
    gone,
  );
  return element("p", { class: "notice warning" }, text);
}

/** @param {Head | undefined} head @param {ReturnType<typeof progressOf>} progress @param {string} student */
function describe(head, progress, student) {
  /** @param {string} text */
  const warning = (text) => element("span", { class: "badge warning" }, text);
  if (!head) return progress ? [warning(t("Work is gone"))] : [];
  const summary = head.released ? releasedSummaries.get(head.released) : head.summary;
  const isOfOther = student && summary?.student && summary.student !== student;
  return [
    progress?.isOfLostWork ? warning(t("Score of lost work")) : "",
    isOfOther ? warning(t("Student ID: {id}", { id: summary.student })) : "",
    summary ? t("Saved {time}", { time: dateAndTime(new Date(summary.savedAt)) }) : "",
  ];
}
