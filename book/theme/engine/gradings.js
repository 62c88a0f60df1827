// Grades a lab's submissions, one at a time, each in a new worker. The lab keeps answering meanwhile, and the memory of
// the replay is freed with its worker.

import { t } from "../book/messages.js";
import { Watchdog } from "./watchdog.js";

/** @import { FromGrader, Graded } from "../lab/protocol" */

/** @typedef {{ id: number, job: string, module: WebAssembly.Module, files: string[] }} Grading */

export class Gradings {
  /** The first one is running. @type {Grading[]} */
  #queue = [];
  #stopWorker = () => {};
  #listener;

  /** @param {{ onProgress(message: object): void, onResult(message: { graded: Graded }): void }} listener */
  constructor(listener) {
    this.#listener = listener;
  }

  /** @param {Grading} grading */
  add(grading) {
    this.#queue.push(grading);
    if (this.#queue.length === 1) this.#run(grading, []);
  }

  cancel() {
    this.#stopWorker();
    this.#queue = [];
  }

  /** @param {Grading} grading @param {string[]} forbidden The sources that have hung an earlier worker of this grading. */
  #run(grading, forbidden) {
    const worker = new Worker(new URL("grading-worker.js", import.meta.url), { type: "module" });
    /** A program that hangs fails in the next try, as it does in the instructor's grading. @param {string} error */
    const fail = (error) => {
      this.#stopWorker();
      if (watchdog.source) this.#run(grading, [...forbidden, watchdog.source]);
      else this.#finish({ id: grading.id, outcome: { error } });
    };
    const watchdog = new Watchdog(() => fail("timeout"));
    this.#stopWorker = () => {
      worker.onmessage = null;
      worker.onerror = null;
      worker.terminate();
      watchdog.stop();
    };
    // An error without a message means that a script of the worker did not load.
    worker.onerror = (event) => {
      event.preventDefault();
      fail(event.message || t("a file could not be downloaded"));
    };
    worker.onmessage = ({ data }) => {
      /** @type {FromGrader | { type: "running", source: string | null }} */
      const message = JSON.parse(data);
      if (message.type === "running") watchdog.note(message.source);
      else if (message.type === "failed") fail(message.error);
      else if (message.type === "report") this.#finish({ id: grading.id, outcome: { report: message.report } });
      else this.#listener.onProgress(message);
    };
    worker.postMessage({ module: grading.module, input: [grading.job, forbidden.join(" "), ...grading.files] });
  }

  /** @param {Graded} graded */
  #finish(graded) {
    this.#stopWorker();
    this.#queue.shift();
    this.#listener.onResult({ graded });
    if (this.#queue.length > 0) this.#run(this.#queue[0], []);
  }
}
