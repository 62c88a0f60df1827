// The lower part of the page "Today": the scores, the downloads for the instructor, and backups.

import { member } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { labOfLink } from "../book/progress.js";
import { hasWholeBook, storeWholeBook } from "../engine/offline.js";
import { button, download, messageOf, prose, redraw } from "../lab/controls.js";
import { findHost } from "../lab/host.js";
import { askToKeep } from "../lab/keeping.js";
import { listWork } from "../lab/storage.js";
import { chooseStudentWith, studentId, studentInput } from "../lab/student.js";
import { unavailableNotice } from "../lab/unavailable.js";
import { readLabs, writeBackup, zipExports } from "./backup.js";
import { courseLinks } from "./lab-table.js";
import { readRecord } from "./record.js";
import { restore } from "./restore.js";
import { isReviewPage } from "./review-run.js";
import { drillsSection, latestWork, showLabs, titleOf } from "./scores.js";

/** @import { WorkerHost } from "../lab/connection" */

/** @param {HTMLElement} place */
export async function mount(place) {
  if (document.documentElement.classList.contains("print") || isReviewPage()) return;
  await Promise.all(["../lab/workbench.css", "work.css"].map((path) => loadStyle(new URL(path, import.meta.url))));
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
      "Your work is saved on this computer, and your terminal shares it. `labkit submit --all` packs it for your instructor.",
    );
    place.append(element("p", {}, ...prose(text)));
    return;
  }
  const input = studentInput(studentId(host), true);
  chooseStudentWith(input, host);
  const drills = drillsSection();
  const problems = element("div", {});
  const latest = element("div", { class: "work-latest" });
  const refresh = async () => {
    if (input.value.trim() !== studentId(host)) input.value = studentId(host);
    const labs = await listWork().catch(() => undefined);
    problems.replaceChildren(showLabs(labs, drills, studentId(host)));
    redraw(latest, latestWork());
  };
  const course = document.querySelector(".course");
  course?.append(drills);
  (course?.closest("details") ?? course)?.before(problems, latest);
  for (const session of document.querySelectorAll(".course .session")) addDownload(session, input);
  const sent = element("p", {}, t("Your work goes to the class server, so you submit no file."));
  place.append(member ? card(t("Submit your work"), sent, [], statusLine()) : submitCard(input));
  place.append(backupCard(host, refresh), offlineCard());
  input.addEventListener("change", refresh);
  for (const type of ["focus", "pageshow"]) addEventListener(type, refresh);
  await refresh();
  // The browser has looked for this card before it existed.
  if (location.hash === "#backup") document.getElementById("backup")?.scrollIntoView();
}

/** @param {Element} session @param {HTMLInputElement} input */
function addDownload(session, input) {
  const status = statusLine();
  const save = action(t("Download"), status, () => downloadLabs([...session.querySelectorAll("li a")], input));
  const name = session.querySelector(".label")?.firstChild?.textContent?.trim();
  save.classList.add("small");
  save.setAttribute("aria-label", t("Download {name}", { name }));
  session.querySelector(".label")?.append(save);
  session.querySelector("ol")?.before(status);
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
  return element("section", {}, element("div", {}, element("h3", {}, title), text), row, status);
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
  const text = element(
    "p",
    {},
    t("Send one ZIP file to your instructor: the whole course, or one session from the list of all labs."),
  );
  return card(t("Submit your work"), text, [element("label", {}, t("Student ID"), input), save], status);
}

/** @param {WorkerHost} host @param {() => Promise<void>} refresh */
function backupCard(host, refresh) {
  const [status, text] = [statusLine(), element("p", {}, t("A backup contains your work, scores, record and ID."))];
  askToKeep().then((risk) => text.append(" ", risk || t("This browser keeps them until you delete the site's data.")));
  const save = action(t("Make a backup"), status, async () => {
    const labs = await readLabs();
    const student = studentId(host);
    const record = readRecord();
    if (labs.size === 0 && !record) throw new Error(t("This browser has no work for these labs."));
    // Swedish writes the local date as 2026-03-31.
    const name = `${fileStem(student) || "labkit"}-backup-${new Date().toLocaleDateString("sv")}.json`;
    download(name, writeBackup({ student, labs, record }, host.release));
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
      dispatchEvent(new Event("labkit-restored"));
      return lines.join("\n");
    });
  });
  const made = card(t("Backup"), text, [save, button(t("Restore a backup"), () => input.click()), input], status);
  made.id = "backup";
  return made;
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
