// Connects a running lab to the class: the state of its work, the raised hand, the work of another computer, and the
// server's clock in an exam.

import { classUrl } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, siteUrl } from "../book/page.js";
import { WorkError } from "../lab/ask-engine.js";
import { button, openDialog } from "../lab/controls.js";
import { hasWork, textOf } from "../lab/storage.js";
import { fetchLines, markAllUnsent, NO_WORK, openWork, postLines, stateOf } from "./outbox.js";
import { setText } from "./parts.js";
import { follow, INTERVAL_MS, remaining, sendPulse, sendWork, setHand, status } from "./pulse.js";
import { REVOKED, STATES } from "./student.js";

/** A lab starts from this computer's work if the server has not answered after this time. */
const PATIENCE_MS = 6000;
const SENDING_PATIENCE_MS = 2000;
const NO_EXAM_WORK = t("The class server has not sent your work in this exam. Check your connection and try again.");

/** @template T @param {number} ms @param {Promise<T>} promise @returns {Promise<T | undefined>} */
const within = (ms, promise) => Promise.race([promise, new Promise((resolve) => setTimeout(resolve, ms))]);

export class ClassControls {
  #state = button("", () => openDialog(t("Your work"), this.#explanation), "small quiet class-state");
  #hand = button(t("Raise your hand"), () => setHand(this.#hand.ariaPressed !== "true"), "small quiet icon", "hand");
  element = element("div", { class: "class-controls" }, this.#state, this.#hand);
  #explanation = element("p", { class: "notice", role: "status" });
  #session;
  #lab;
  #work;
  #notices;
  #clock;
  /** @type {import("./protocol").Pulse | undefined} */
  #pulse;
  /** @type {HTMLElement | null | undefined} */
  #otherComputer;
  /** @type {HTMLElement | null | undefined} */
  #releasedGrade;

  /**
   * @param {import("../lab/session.js").Session} session @param {import("../lab/notices.js").Notices} notices
   * @param {import("../lab/exam.js").ExamClock} clock
   */
  constructor(session, notices, clock) {
    this.#session = session;
    this.#lab = session.lab ?? "";
    this.#work = /** @type {import("../lab/saved-work.js").SavedWork} */ (session.work);
    this.#notices = notices;
    this.#clock = clock;
    openWork.set(this.#lab, this.#work);
    clock.advice = this.#explanation;
    session.beforeStart = (release) => this.#catchUp(release);
    session.on("started", () => this.#setDeadline());
    session.on("halted", () => {
      status.lab = undefined;
    });
    session.on("stored", () => {
      this.#show();
      // At the end of an exam, work cannot wait for its turn.
      if (clock.secondsLeft < (3 * INTERVAL_MS) / 1000) sendWork();
    });
    addEventListener("pagehide", () => this.#sendLast());
    follow(() => this.#show());
  }

  get #entry() {
    const entry = status.entries.get(this.#lab) ?? NO_WORK;
    return { ...entry, revision: Math.max(entry.revision, this.#work.revision) };
  }

  /**
   * Merges the server's work into this computer's.
   * @param {string} current The book's release.
   * @returns {Promise<import("../lab/connection").Halt | undefined>}
   */
  async #catchUp(current) {
    status.lab = this.#lab;
    this.#hideOtherComputer();
    const pulsed = within(PATIENCE_MS, sendPulse());
    // Once this computer's lines are sent, the two copies are usually equal, and no merge is needed.
    await within(SENDING_PATIENCE_MS, sendWork());
    const remote = await within(PATIENCE_MS, fetchLines(this.#lab)).catch(() => undefined);
    await pulsed;
    if (!remote) return this.#mayLackExamWork() ? { reason: "failed", message: NO_EXAM_WORK } : undefined;
    const local = new Set(textOf(this.#work).split("\n").filter(Boolean));
    if ([...local].some((line) => !remote.has(line))) await markAllUnsent(this.#lab);
    if ([...remote].every((line) => local.has(line))) return;
    try {
      await this.#work.merge([[...remote].join("\n")]);
    } catch (error) {
      if (!(error instanceof WorkError)) throw error;
      if (error.newerRelease) {
        const message = t(
          "Your work on the server is from labkit {release}, and this book has {current}. Continue in your terminal, or ask your instructor to upgrade. Nothing was changed.",
          { release: error.newerRelease, current },
        );
        return { reason: "newer", message };
      }
      const text = t("Your work on the server cannot be read, so the lab continues from this computer's: {reason}", {
        reason: error.message,
      });
      this.#notices.show(text, { kind: "warning" });
    }
  }

  /** Whether the lab is an exam that the student may have begun elsewhere. A new attempt would replace that work. */
  #mayLackExamWork() {
    const isExam = siteUrl.href !== classUrl.href;
    const { pulse } = status;
    return isExam && !hasWork(this.#work) && (!pulse || Boolean(pulse.records[this.#lab]));
  }

  /** A page that closes has no time for its storage. The next page repeats the request, and gets the reply. */
  #sendLast() {
    if (!this.#session.isRunning || stateOf(this.#entry) !== "waiting") return;
    postLines(this.#lab, this.#work, this.#entry.receipt, { keepalive: true }).catch(() => {});
  }

  #setDeadline() {
    const exam = status.pulse?.exams.find(({ lab }) => lab === this.#lab);
    if (!exam || !this.#session.isRunning) return;
    const secondsLeft = exam.state === "open" ? remaining(exam.secondsLeft) : 0;
    const request = /** @type {const} */ ({ verb: "deadline", secondsLeft, minutes: exam.minutes });
    this.#notices.attempt(() => this.#session.request(request));
    const [before, wasKnown] = [this.#clock.secondsLeft, !this.#clock.badge.hidden];
    this.#clock.set(secondsLeft);
    if (wasKnown && secondsLeft - before > 30) this.#notices.show(t("Your instructor has given you more time."));
  }

  #show() {
    const problem = status.problems.work || status.problems.pulse;
    const exact = status.isRevoked ? "refused" : stateOf(this.#entry);
    // Work that will be sent in a moment is no reason to worry, unless an exam has ended.
    const isUsual = exact === "waiting" && !problem && this.#clock.secondsLeft > 0;
    const state = isUsual ? "saved" : exact;
    const [label, kind] = STATES[state];
    setText(this.#state.children[0], isUsual ? t("Saving…") : label);
    this.#state.title = this.#state.textContent ?? "";
    this.#state.dataset.kind = kind;
    this.#explanation.className = `notice ${kind}`;
    setText(this.#explanation, this.#describe(exact, problem));
    this.#hand.ariaPressed = String(status.hand ?? status.pulse?.hand ?? false);
    if (!this.#session.isRunning) return;
    this.#showOtherComputer();
    if (this.#pulse === status.pulse) return;
    this.#pulse = status.pulse;
    this.#setDeadline();
    this.#warnOfReleasedGrade();
  }

  #warnOfReleasedGrade() {
    if (!status.pulse?.released.includes(this.#lab)) return;
    this.#releasedGrade ??= this.#notices.show(
      t(
        "This lab is already graded. If you change a written answer, its points and its comment are withdrawn until it is marked again.",
      ),
    );
  }

  /** @param {import("./outbox.js").State} state @param {string} problem */
  #describe(state, problem) {
    const waits = this.#work.isUnsaved
      ? t("Your latest work exists only in this tab. Keep it open until the work is sent.")
      : t("Your work is saved in this browser, and is sent as soon as possible. Keep a page of this book open.");
    return {
      saved: t("The class server has your work. You do not need to submit a file."),
      waiting: `${problem} ${waits}`.trim(),
      late: t(
        "Your last changes arrived after the end. They are kept, but do not count. If you made them in time, tell your instructor.",
      ),
      refused: status.isRevoked ? REVOKED : (this.#entry.receipt.refusal?.message ?? ""),
    }[state];
  }

  #showOtherComputer() {
    const latest = this.#entry.receipt.reply?.latest;
    if (!latest || this.#work.lines.has(latest)) return this.#hideOtherComputer();
    this.#otherComputer ??= this.#notices.show(t("You have continued this lab on another computer."), {
      kind: "warning",
      action: [t("Continue from there"), () => this.#session.connect()],
    });
  }

  #hideOtherComputer() {
    this.#otherComputer?.remove();
    this.#otherComputer = undefined;
  }
}
