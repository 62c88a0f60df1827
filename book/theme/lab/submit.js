// The button and the dialog that grade the reader's work and download the submission. Counterpart: `labkit submit`.

import { localized, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { questionOfReview } from "../engine/edition.js";
import { button, download, messageOf, openDialog, prose } from "./controls.js";
import { Interrupted } from "./session.js";

/** @import { ExportedSubmission } from "./protocol" */

export class Submit {
  button = button(t("Submit"), () => this.open(), "small", "download");
  #session;
  #notices;
  #bar = element("progress", { "aria-label": t("Progress") });
  #content = element("div", { role: "status" });
  /** @type {HTMLDialogElement | undefined} */
  #dialog;
  /** The notice about the last submission. @type {HTMLElement | undefined} */
  #ready;
  #isGrading = false;

  /** @param {import("./session.js").Session} session @param {import("./notices.js").Notices} notices */
  constructor(session, notices) {
    this.#session = session;
    this.#notices = notices;
    const isQuestion = Boolean(session.practice || questionOfReview(session.lab ?? ""));
    this.button.hidden = session.isCopy || session.isInClass || isQuestion;
    session.on("grading", (progress) => this.#showProgress(progress));
  }

  /** Grades the work, or shows the grading that is in progress. The reader can close the dialog and go on working. */
  async open() {
    this.#openDialog();
    if (this.#isGrading) return;
    this.#isGrading = true;
    this.#ready?.remove();
    this.#bar.removeAttribute("value");
    this.button.lastElementChild?.replaceChildren(t("Grading…"));
    this.#content.replaceChildren(
      element("p", {}, t("Replaying your actions on a new cluster…")),
      this.#bar,
      element("p", { class: "muted" }, t("You can go on working. What you do now is not in this submission.")),
      button(t("Back to the lab"), () => this.#dialog?.close()),
    );
    try {
      this.#showResult(await this.#session.request({ verb: "submit" }, (progress) => this.#showProgress(progress)));
    } catch (error) {
      this.#showFailure(error);
    }
    this.#isGrading = false;
    this.button.lastElementChild?.replaceChildren(t("Submit"));
  }

  #openDialog() {
    this.#dialog = openDialog(t("Submit your work"), this.#content);
  }

  /** @param {import("./connection").Progress} progress */
  #showProgress({ done, total }) {
    if (total > 0) this.#bar.value = done / total;
  }

  /** @param {ExportedSubmission} submission */
  #showResult(submission) {
    const [[name, text]] = submission.files;
    const save = button(t("Download {name}", { name }), () => download(name, text), "primary", "download");
    const remarks = [submission.earlierWork, submission.pointsCaveat].filter(Boolean);
    this.#content.replaceChildren(
      score(submission),
      ...remarks.map((remark) => element("p", {}, ...prose(localized(remark)))),
      ...warnings(submission).map((warning) => element("p", { class: "notice warning" }, ...prose(warning))),
      element("p", {}, t("Send this file to your instructor. You can continue the lab and submit again.")),
      save,
    );
    if (this.#dialog?.open) return save.focus();
    // A dialog would take the focus from a reader who is typing.
    this.#ready = this.#notices.show(t("Your submission is ready."), { action: [t("Open"), () => this.#openDialog()] });
  }

  /** @param {unknown} error */
  #showFailure(error) {
    const text = error instanceof Interrupted ? t("Grading was interrupted. Submit again.") : messageOf(error);
    this.#content.replaceChildren(element("p", { class: "notice failed" }, ...prose(text)));
    if (!this.#dialog?.open) this.#notices.show(text, { kind: "failed" });
  }
}

/** The submission of an exam has no points. @param {ExportedSubmission} submission */
function score({ points, pointsMax }) {
  if (points === undefined) return "";
  const number = element("strong", { class: points === pointsMax ? "passed" : "" }, `${points} / ${pointsMax}`);
  return element("p", { class: "lab-score" }, number, t(" points"));
}

/** @param {ExportedSubmission} submission */
function warnings({ lost, leftOut, studentAdvice, tasksLeft, exam }) {
  const texts = lost.map(({ title, live, graded, localizedActual }) =>
    t(
      "“{title}” scored {live} in the running lab, but scores {graded} in grading: {actual}. Reset that task and redo it.",
      { title: localized(title), live, graded, actual: localized(localizedActual) },
    ),
  );
  // The submission contains waits instead of fast-forwards.
  const verbs = Object.keys(leftOut)
    .filter((verb) => verb !== "fastForward")
    .join(", ");
  if (verbs) texts.push(t("Not included in the submission: {verbs}.", { verbs }));
  if (tasksLeft > 0) {
    texts.push(plural("You have not started {count} task.", "You have not started {count} tasks.", tasksLeft));
  }
  if (exam?.secondsLeft === 0) texts.push(t("The time is up. The submission contains only what you did in time."));
  if (studentAdvice) texts.push(localized(studentAdvice));
  return texts;
}
