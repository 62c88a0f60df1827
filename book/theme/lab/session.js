// The connection to a running lab. It pairs requests with their replies, and reconnects with the saved work if the lab
// crashes. All other parts of the page listen to its events.

import { member } from "../book/membership.js";
import { language, t } from "../book/messages.js";
import { holdProgress } from "../book/progress.js";
import { isExercise } from "../engine/edition.js";
import { addToRecord } from "../work/record.js";
import { WorkError } from "./ask-engine.js";
import { messageOf } from "./controls.js";
import { ForbiddenSources } from "./forbidden.js";
import { workNameOfQuestion } from "./practice-paper.js";
import { drawComputerId, SavedWork } from "./saved-work.js";
import { workNameOf } from "./shapes.js";
import { hasWork, keyOf, textOf } from "./storage.js";
import { rememberStudent, studentId } from "./student.js";

/** @import { Connection, Halt, Progress, SessionEvent, Verb } from "./connection" */
/** @import { ErrorReply, FromPage, Reply, Requests, Results, ToPage } from "./protocol" */
/** @import { Notices } from "./notices.js" */

/** A lab that crashes again within this time is not restarted automatically. */
const CRASH_INTERVAL_MS = 20_000;

/** The error of a request whose lab has ended. The page explains the cause once, and not for each request. */
export class Interrupted extends Error {
  message = t("The lab is not running.");
}

/** @param {ErrorReply} failure */
const describe = ({ message, next }) => (next ? `${message}\n${next}` : message);

/** Explains why the saved work could not be prepared. @param {unknown} error @returns {Halt} */
function haltOf(error) {
  if (!(error instanceof WorkError)) return { reason: "failed", message: messageOf(error) };
  return { reason: error.newerRelease ? "newer" : "rejected", message: error.message };
}

export class Session {
  isRunning = false;
  /** `null` if the host saves the work itself, for a copy, and for a cluster inside the text, which is only for trying. */
  work;
  /** Whether the lab continues the work in a link. Nothing of it may be stored, sent or submitted. */
  isCopy;
  /** The latest results of the checks. @type {import("./protocol").CheckResults | undefined} */
  results;
  /** The work in the link of a copy. */
  #linked;
  /** The lines of a lab that stores nothing, for its restart after a crash. @type {Map<string, string | null>} */
  #unstored = new Map();
  /**
   * Can add to the saved work before each start in a worker, or prevent that start.
   * @type {(release: string) => Promise<Halt | undefined>}
   */
  beforeStart = async () => undefined;
  #shape;
  #host;
  #notices;
  /** @type {Connection | undefined} */
  #connection;
  #hasStarted = false;
  #crashedAtMs = -Infinity;
  #forbidden;
  /** Why a program has caused the restart that is under way. */
  #restartReason = "";
  #events = new EventTarget();
  #lastId = 0;
  /** @type {Map<number, { resolve(value: unknown): void, reject(error: Error): void, onProgress?(progress: Progress): void }>} */
  #requests = new Map();

  /** @param {import("./workbench.js").Options} options @param {Notices} notices */
  constructor({ host, lab, shape, container, copy, practice }, notices) {
    this.lab = lab;
    this.practice = practice;
    this.workName = practice ? workNameOfQuestion(practice.number) : workNameOf(lab, shape);
    this.#shape = shape;
    this.isCopy = copy !== undefined;
    this.#linked = copy?.text;
    this.#host = host;
    this.#notices = notices;
    this.#forbidden = new ForbiddenSources(this.workName);
    this.work =
      (host.isNative && lab && !practice) || container || copy
        ? null
        : new SavedWork(this.workName, {
            onTaken: () => this.#connection && this.#halt({ reason: "taken", message: "" }),
            onSaved: () => this.#emit({ type: "stored" }),
            onFailed: (error) => this.#emit({ type: "stored", error }),
            onProgress: (bytes) => this.#emit({ type: "connecting", ...bytes }),
          });
    addEventListener("beforeunload", (event) => this.work?.isUnsaved && event.preventDefault());
    if (this.work && !host.isNative) addEventListener("pagehide", ({ persisted }) => persisted && this.#suspend());
  }

  /** Whether the work goes to a class server. */
  get isInClass() {
    return Boolean(member && this.work && this.lab && !isExercise(this.lab) && !this.practice);
  }

  /**
   * @template {SessionEvent["type"]} T
   * @param {T} type
   * @param {(event: Extract<SessionEvent, { type: T }>) => void} handle
   */
  on(type, handle) {
    this.#events.addEventListener(type, (event) => handle(/** @type {CustomEvent} */ (event).detail));
  }

  /** Starts the lab, or continues it from the saved work. With `startsOver`, it adds a new attempt to that work. */
  async connect({ startsOver = false } = {}) {
    this.#emit({ type: "connecting" });
    this.#connection?.close();
    this.#connection = undefined;
    this.#interrupt();
    const halt = await this.#prepareWork().catch(haltOf);
    if (halt) return this.#halt(halt);
    if (this.lab && this.work && !this.practice && !hasWork(this.work)) holdProgress(this.lab);
    this.#hasStarted = false;
    this.#connection = this.#host.connect({
      onMessage: (message) => this.#receive(message),
      onProgress: (bytes) => this.#emit({ type: "connecting", ...bytes }),
      onClose: (halt) => this.#recover(halt),
    });
    this.#connection.send({
      type: "start",
      lab: this.lab,
      shape: this.#shape,
      practice: this.practice,
      isCopy: this.isCopy,
      language,
      student: this.isCopy ? null : studentId(this.#host),
      isInClass: this.isInClass,
      work: this.#lines() || this.#linked,
      computer: this.work?.computer ?? drawComputerId(),
      storageKey: this.work ? keyOf(this.workName) : null,
      startsOver,
      forbidden: this.#forbidden.list(),
    });
  }

  async #prepareWork() {
    await this.work?.claim();
    return this.#host.isNative ? undefined : this.beforeStart(this.#host.release);
  }

  #lines() {
    if (this.work) return textOf(this.work);
    return [...this.#unstored.values()].map((line) => (line ? `${line}\n` : "")).join("");
  }

  /** @param {FromPage} message */
  send(message) {
    if (this.isRunning) this.#connection?.send(message);
  }

  /**
   * @template {Verb} V
   * @param {{ verb: V } & Requests[V]} request
   * @param {(progress: Progress) => void} [onProgress]
   * @returns {Promise<Results[V]>}
   */
  request(request, onProgress) {
    if (!this.isRunning) return Promise.reject(new Interrupted());
    const id = ++this.#lastId;
    this.send({ type: "request", id, request });
    return new Promise((resolve, reject) => this.#requests.set(id, { resolve, reject, onProgress }));
  }

  /** Returns the rules of the exam, if the lab is one. */
  async exam() {
    if (!this.lab) return undefined;
    this.results ??= (await this.request({ verb: "news", after: null })).checked;
    return this.results.exam;
  }

  /** @param {SessionEvent} event */
  #emit(event) {
    this.#events.dispatchEvent(new CustomEvent(event.type, { detail: event }));
  }

  /** @param {ToPage} message */
  #receive(message) {
    switch (message.type) {
      case "started":
        this.isRunning = this.#hasStarted = true;
        // The reader has exported them and started over, or the notes report them.
        this.work?.setJournalsAside();
        for (const note of message.notes) this.#notices.show(note);
        // The notes may have displaced it.
        if (this.#restartReason) this.#notices.show(this.#restartReason, { kind: "warning" });
        this.#restartReason = "";
        break;
      case "restarting":
        this.#interrupt();
        break;
      case "stopped": {
        const reason = message.workRejected ? "rejected" : message.error ? "failed" : "stopped";
        this.#halt({ reason, message: message.error ? describe(message.error) : "" });
        break;
      }
      case "reply":
        this.#settle(message.id, message.reply);
        break;
      case "saved":
        if (this.work) this.work.save(message);
        else for (const [name, line] of Object.entries(message.changes)) this.#unstored.set(name, line);
        break;
      case "recorded":
        if (!this.isCopy) addToRecord(message.line);
        break;
      case "student":
        rememberStudent(this.#host, message.id);
        break;
      case "warning":
        this.#notices.show(message.message, { kind: "warning" });
        break;
    }
    this.#emit(message);
  }

  /** @param {number} id @param {Reply} reply */
  #settle(id, reply) {
    const request = this.#requests.get(id);
    // This is the text of a terminal's spinner. The request goes on.
    if ("activity" in reply) return;
    if ("progress" in reply) {
      request?.onProgress?.(reply.progress);
    } else if ("warning" in reply) {
      this.#notices.show(reply.warning, { kind: "warning" });
    } else {
      this.#requests.delete(id);
      if ("done" in reply) request?.resolve(reply.done);
      else request?.reject(new Error(describe(reply.failed)));
    }
  }

  #interrupt() {
    if (!this.isRunning) return;
    this.isRunning = false;
    for (const { reject } of this.#requests.values()) reject(new Interrupted());
    this.#requests.clear();
    this.#emit({ type: "interrupted" });
  }

  /**
   * Ends the worker while the page is in the back/forward cache. WebKit would freeze it even in the middle of a
   * transaction, and no other page could then use the stored checkpoint.
   */
  #suspend() {
    if (!this.#connection) return;
    this.#connection.close();
    this.#connection = undefined;
    addEventListener("pageshow", () => this.connect(), { once: true });
  }

  /** @param {Halt} halt */
  #halt(halt) {
    this.#connection?.close();
    this.#connection = undefined;
    this.#interrupt();
    this.#emit({ type: "halted", ...halt });
  }

  /** @param {Halt} halt */
  #recover(halt) {
    // A replay can contain several such sources. Each restart forbids another one, so the restarts end.
    if (halt.source && this.#forbidden.add(halt.source)) {
      const advice = t(
        "The lab restarts from your saved work, without this version of the program. Look for an endless loop, deep recursion or a huge value, and save the file again.",
      );
      this.#restartReason = `${halt.message}\n${advice}`;
      this.#interrupt();
      this.#notices.show(this.#restartReason, { kind: "warning" });
      this.connect();
      return;
    }
    if (!this.#hasStarted || performance.now() - this.#crashedAtMs < CRASH_INTERVAL_MS) {
      this.#halt(halt);
      return;
    }
    this.#crashedAtMs = performance.now();
    this.#interrupt();
    if (halt.reason === "crash") {
      const text = t("It restarts from your saved work.");
      this.#notices.show(`${halt.message}\n${text}`, { kind: "warning" });
    }
    this.connect();
  }
}
