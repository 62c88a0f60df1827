// Connects a running lab to the class: the state of its work, the raised hand, the work of another computer, and the
// server's clock in an exam.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, openDialog } from "../lab/controls.js";
import { newerRelease } from "../lab/release.js";
import { askWhichVersion } from "./conflict.js";
import { fetchWork, isDelivered, openWork, put, send, stateOf, update } from "./outbox.js";
import { setText } from "./parts.js";
import { follow, INTERVAL_MS, remaining, sendPulse, sendWork, setHand, status } from "./pulse.js";
import { REVOKED, STATES } from "./student.js";

/** A lab starts from this computer's work if the server has not answered after this time. */
const PATIENCE_MS = 8000;

export class ClassControls {
  #state = button("", () => this.#explain(), "small quiet class-state");
  #hand = button(t("Raise your hand"), () => setHand(this.#hand.ariaPressed !== "true"), "small quiet icon", "hand");
  element = element("div", { class: "class-controls" }, this.#state, this.#hand);
  #explanation = element("p", { class: "notice", role: "status" });
  #session;
  #lab;
  #work;
  #notices;
  #clock;
  #wantsOtherVersion = false;
  /** The conflict that the student has been asked about. @type {string | undefined} */
  #asked;
  /** @type {import("./replies").Pulse | undefined} */
  #pulse;
  /** The revisions of this computer and of the server, if they differed at the last pulse. */
  #difference = "";
  /** @type {HTMLElement | null | undefined} */
  #otherComputer;

  /**
   * @param {import("../lab/session.js").Session} session @param {import("../lab/notices.js").Notices} notices
   * @param {import("../lab/exam.js").ExamClock} clock
   */
  constructor(session, notices, clock) {
    this.#session = session;
    this.#lab = session.lab ?? "";
    this.#work = /** @type {import("../lab/storage.js").SavedWork} */ (session.work);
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
    const entry = status.entries.get(this.#lab) ?? { receipt: {} };
    return this.#session.isRunning ? { ...entry, text: this.#work.text } : entry;
  }

  /**
   * Sends this computer's work, and then takes the server's if that is newer.
   * @param {string} current The book's release.
   * @returns {Promise<import("../lab/connection").Halt | undefined>}
   */
  async #catchUp(current) {
    const [lab, wantsOther] = [this.#lab, this.#wantsOtherVersion];
    status.lab = lab;
    this.#wantsOtherVersion = false;
    const exchange = async () => {
      // The server keeps what it refuses, so this also preserves the changes since the conflict.
      if (wantsOther) await update(lab, ({ receipt }) => ({ receipt: { revision: receipt.revision } }));
      await Promise.all([send(lab), sendPulse()]);
      return status.pulse?.work[lab] ? fetchWork(lab) : null;
    };
    const patience = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS, null));
    const other = await Promise.race([exchange().catch(() => null), patience]);
    // The lab cannot continue such work, and a fresh attempt would replace it on the server.
    const release = other && newerRelease(other.text, current);
    if (release) {
      const message = t(
        "Your work on the server is from labkit {release}, and this book has {current}. Continue in your terminal, or ask your instructor to upgrade. Nothing was changed.",
        { release, current },
      );
      return { reason: "newer", message };
    }
    const { text } = await update(lab, (entry) => {
      const mayReplace = stateOf(entry) === "conflict" ? wantsOther : isDelivered(entry);
      const isNewer = other && other.revision !== entry.receipt.revision;
      return isNewer && mayReplace && { text: other.text, receipt: { revision: other.revision, sent: other.text } };
    });
    if (other && text === other.text) await this.#work.save(text);
    this.#otherComputer?.remove();
    this.#asked = this.#otherComputer = undefined;
  }

  /** A page that closes has no time for its storage. The next page repeats the request, and gets the reply. */
  #sendLast() {
    const { receipt, text } = this.#entry;
    if (!this.#session.isRunning || receipt.sending || receipt.conflict || !text || text === receipt.sent) return;
    put(this.#lab, { ...receipt, sending: text }, true).catch(() => {});
  }

  #setDeadline() {
    const exam = status.pulse?.exams.find(({ lab }) => lab === this.#lab);
    if (!exam || !this.#session.isRunning || (exam.state === "open" && exam.secondsLeft === null)) return;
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
    if (state === "conflict" && this.#asked !== this.#entry.receipt.conflict) this.#explain();
    if (this.#pulse === status.pulse) return;
    this.#pulse = status.pulse;
    this.#setDeadline();
    this.#noticeOtherComputer();
  }

  /** @param {import("./outbox.js").State} state @param {string} problem */
  #describe(state, problem) {
    const waits = t(
      "Your work is saved in this browser, and is sent as soon as possible. Keep a page of this book open.",
    );
    return {
      saved: t("The class server has your work. You do not need to submit a file."),
      waiting: `${problem} ${waits}`.trim(),
      conflict: t("A lab has changed on two computers."),
      late: t(
        "Your last changes arrived after the end. They are kept, but do not count. If you made them in time, tell your instructor.",
      ),
      refused: status.isRevoked ? REVOKED : (this.#entry.receipt.refusal ?? ""),
    }[state];
  }

  /** One pulse can be older than the last reply, so the difference must last for two. */
  #noticeOtherComputer() {
    const [{ receipt }, revision] = [this.#entry, status.pulse?.work[this.#lab]];
    const differs = revision && revision !== receipt.revision && !receipt.conflict;
    const difference = differs ? `${receipt.revision} ${revision}` : "";
    if (difference && difference === this.#difference) {
      this.#otherComputer ??= this.#notices.show(t("You have continued this lab on another computer."), {
        kind: "warning",
        action: [t("Continue from there"), () => this.#session.connect()],
      });
    }
    this.#difference = difference;
  }

  #explain() {
    const { conflict } = this.#entry.receipt;
    if (!conflict) return openDialog(t("Your work"), this.#explanation);
    this.#asked = conflict;
    this.#otherComputer?.remove();
    askWhichVersion(this.#lab, this.#work.text ?? "", {
      keepThis: async () => {
        await update(this.#lab, () => ({ receipt: { revision: conflict, replaces: true } }));
        await sendWork();
      },
      takeOther: () => {
        this.#wantsOtherVersion = true;
        this.#session.connect();
      },
    });
  }
}
