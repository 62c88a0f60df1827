// The actions on a lab as a whole: export, import, reset, enter the student ID, and stop.

import { member } from "../book/membership.js";
import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { accepted, askEngine } from "./ask-engine.js";
import { button, chooseFiles, download, openDialog } from "./controls.js";
import { shareWork } from "./copy.js";
import { askToReset } from "./reset.js";
import { textOf } from "./storage.js";
import { isOwnWork, studentInput } from "./student.js";

/** @import { Notices } from "./notices.js" */
/** @import { Session } from "./session.js" */

/** More than the largest export, with its history and the home folder. */
const IMPORT_BYTES_MAX = 64 * 1024 * 1024;

/** Downloads the work. If the lab is not running, this is the last saved work. @param {Session} session */
export async function exportWork(session) {
  const name = `${session.workName || "playground"}.labkit.json`;
  if (session.isRunning) return download(name, await session.request({ verb: "export" }));
  const lines = session.work ? textOf(session.work) : "";
  try {
    const [answer] = await askEngine([{ copies: [lines], action: { verb: "export" } }]);
    download(name, accepted(answer).text);
  } catch {
    // The engine or the work is broken. The stored lines can be imported as they are, or repaired.
    if (lines) download(name, lines);
  }
}

/** Returns the student ID in an export. The engine explains why any other text cannot be imported. @param {string} text */
function authorOf(text) {
  try {
    const { student } = JSON.parse(text).kept;
    return typeof student === "string" ? student : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the items of the lab's menu. @param {Session} session @param {Notices} notices */
export function workItems(session, notices) {
  /** @param {string} label @param {() => unknown} action */
  const item = (label, action) => button(label, () => notices.attempt(action), "quiet");

  /** @param {File} file */
  const importFile = async (file) => {
    if (file.size > IMPORT_BYTES_MAX) {
      throw new Error(t("{file} is too large to be an export.", { file: file.name }));
    }
    const work = await file.text();
    const author = authorOf(work);
    const { id } = author && session.lab && !session.isCopy ? await session.request({ verb: "student", id: null }) : {};
    if (author && id && !(await isOwnWork(author, id))) return;
    await session.request({ verb: "import", work });
    notices.show(t("Imported {file}.", { file: file.name }));
  };

  const chooseFile = () => chooseFiles({ accept: ".json" }, ([file]) => notices.attempt(() => importFile(file)));

  const askForStudent = async () => {
    const input = studentInput((await session.request({ verb: "student", id: null })).id ?? "", true);
    const form = element(
      "form",
      { method: "dialog" },
      element("label", {}, t("Student ID"), input),
      element("button", { class: "button primary" }, t("Use this ID")),
    );
    form.addEventListener("submit", () => notices.attempt(() => enterStudent(input.value)));
    openDialog(t("Enter or correct your ID"), element("p", {}, t("Your work is kept.")), form);
  };
  /** @param {string} typed */
  const enterStudent = async (typed) => {
    const { id, advice } = await session.request({ verb: "student", id: typed });
    notices.show(t("Student ID: {id}", { id }));
    if (advice) notices.show(localized(advice), { kind: "warning" });
  };

  const isOwnLab = session.lab && !session.isCopy;
  // The address of `labkit book serve` works only on this computer.
  const canShare = session.lab && (session.work || session.isCopy);
  const transfers = [item(t("Export work"), () => exportWork(session)), item(t("Import work…"), chooseFile)];
  return [
    ...(canShare ? [item(t("Copy a link"), () => shareWork(session))] : []),
    ...(isOwnLab || session.work ? transfers : []),
    ...(isOwnLab && !member ? [item(t("Student ID…"), askForStudent)] : []),
    item(t("Reset…"), () => askToReset(session)),
    item(t("Stop"), () => session.request({ verb: "stop" })),
  ];
}

/** Warns once when the browser stops saving, and withdraws the warning when it saves again. @param {Session} session @param {Notices} notices */
export function watchStorage(session, notices) {
  /** @type {HTMLElement | undefined} */
  let warning;
  session.on("stored", ({ error }) => {
    if (error === undefined) {
      if (warning) notices.show(t("Your work is saved again."));
      warning?.remove();
      warning = undefined;
      return;
    }
    const cause =
      error instanceof DOMException && error.name === "QuotaExceededError"
        ? t("The browser's storage is full.")
        : t("The browser does not let this page save data.");
    const advice = t(
      "Work that was saved earlier is kept, but new work is only in this tab. Export it before you close the tab.",
    );
    warning ??= notices.show(`${cause} ${advice}`, {
      kind: "warning",
      action: [t("Export"), () => exportWork(session)],
    });
  });
}
