// Notices a student's program that hangs in the worker. Only the page can end it, by terminating the worker.
// The worker reports the start and the end of each piece of JavaScript, so the engine's own work never counts.

export const LIMIT_SECONDS = 10;

/** Time is counted in ticks. A computer that sleeps or stalls makes none, so that time does not count. */
const TICK_MS = 250;

export class Watchdog {
  /** The id of the source that the worker is running. @type {string | undefined} */
  source;
  #ticks = 0;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;
  #onHang;

  /** @param {() => void} onHang */
  constructor(onHang) {
    this.#onHang = onHang;
  }

  /** Notes that a piece of a source begins, or with `null` that it has ended. @param {string | null} source */
  note(source) {
    [this.source, this.#ticks] = [source ?? undefined, 0];
    this.#timer ??= setInterval(() => this.#tick(), TICK_MS);
  }

  stop() {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #tick() {
    if (!this.source) this.stop();
    // A browser may suspend the worker of a hidden tab.
    else if (!document.hidden && ++this.#ticks * TICK_MS > LIMIT_SECONDS * 1000) this.#onHang();
  }
}
