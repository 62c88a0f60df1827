// Runs a lab in an instance of the module, and replaces the instance by a checkpoint where that saves a replay. The
// other half is `engine/kit/workbench/src/page/worker`, which decides when a checkpoint is taken and whether one fits.

import { unlessLate } from "./checkpoints.js";
import { capture, checksum, restore } from "./memory-image.js";
import { BYTES_MAX, RecentCheckpoints } from "./recent-checkpoints.js";
import { instantiate } from "./wasi.js";

/** @import { ToWorker, WorkPosition } from "../lab/protocol" */
/** @import { MemoryImage } from "./memory-image.js" */
/** @import { Instance } from "./wasi.js" */

/** @typedef {"damaged" | "storage" | "memory"} CheckpointProblem */

/**
 * @typedef {object} Options
 * @property {WebAssembly.Module} module
 * @property {string[]} files The lab's packed files. The playground has none.
 * @property {{ store: import("./checkpoints.js").CheckpointStore, owner: string }} [storage] Absent if the page does
 *   not store this work. `owner` must change with the module and with the files.
 * @property {(event: import("./connect.js").WorkerEvent) => void} send
 */

export class RunningLab {
  #options;
  /** Absent before the start and after a trap. @type {Instance | undefined} */
  #instance;
  /** Checkpoints are differences from this instance. @type {Instance | undefined} */
  #unused;
  /** The lab's requests, which wait until its call has returned. @type {ToWorker[]} */
  #requests = [];
  #recent = new RecentCheckpoints();
  /** @type {Set<CheckpointProblem>} */
  #reported = new Set();
  /** The writes to the store. The lab does not wait for them. */
  #writing = Promise.resolve();

  /** @param {Options} options */
  constructor(options) {
    this.#options = options;
  }

  /** @param {string} start The page's first message. */
  async start(start) {
    const image = await this.#readStored();
    if (image && (await this.#resume(image, start))) return;
    this.#instance = await this.#instantiate();
    this.#instance.call("start", [start, ...this.#options.files]);
  }

  /**
   * Passes messages to the lab, and lets it run. Returns the milliseconds until the next turn, or -1 if the lab has
   * ended. Turns must not overlap.
   * @param {string[]} messages
   */
  async turn(messages) {
    const instance = this.#instance;
    if (!instance) return -1;
    try {
      const pause = instance.call("turn", messages);
      for (const request of this.#requests.splice(0)) await this.#serve(request, instance);
      return pause;
    } catch (error) {
      this.#instance = undefined;
      // The stored checkpoint could lead to the same trap after every restart.
      await this.#writing;
      await this.#options.storage?.store.drop();
      throw error;
    }
  }

  #instantiate() {
    return instantiate(this.#options.module, (line) => {
      if (line.startsWith('{"worker":')) this.#requests.push(JSON.parse(line));
      else this.#options.send({ message: line });
    });
  }

  /** @param {ToWorker} request @param {Instance} instance */
  async #serve(request, instance) {
    switch (request.worker) {
      case "keep":
        await this.#keep(request.position, instance);
        break;
      case "store": {
        const image = await this.#keep(request.position, instance);
        if (image) this.#writing = this.#writing.then(() => this.#store(image));
        break;
      }
      case "move":
        await this.#move(instance);
        break;
      case "grade": {
        const { module, files, send } = this.#options;
        send({ grading: { id: request.id, job: request.job, module, files } });
        break;
      }
    }
  }

  /** @param {WorkPosition} position @param {Instance} instance */
  async #keep(position, instance) {
    try {
      this.#unused ??= await this.#instantiate();
      const image = capture(instance, this.#unused, BYTES_MAX);
      this.#recent.add(position, image);
      return image;
    } catch {
      // Browsers differ in the error that a failed allocation throws.
      this.#recent.clear();
      this.#report("memory");
      return undefined;
    }
  }

  /** Without a checkpoint that fits, the instance replays the work. @param {Instance} instance */
  async #move(instance) {
    instance.call("hand_over", [JSON.stringify(this.#recent.positions())]);
    const reply = this.#requests.pop();
    if (reply?.worker === "handover") await this.#resume(this.#recent.image(reply.index), reply.input);
  }

  /** Continues in a checkpoint, and returns whether it has accepted. @param {MemoryImage} image @param {string} input */
  async #resume(image, input) {
    try {
      const instance = await this.#instantiate();
      restore(instance, image);
      if (!instance.call("resume", [input])) return false;
      this.#instance = instance;
      return true;
    } catch (error) {
      await this.#discardAll(error instanceof RangeError ? "memory" : "damaged");
      return false;
    }
  }

  async #readStored() {
    const { storage } = this.#options;
    const stored = await storage?.store.read();
    // The memory of another module is meaningless to this one, so the lab cannot be asked.
    if (!stored || stored.owner !== storage?.owner) return undefined;
    try {
      const bytes = await unlessLate(stored.image.arrayBuffer());
      if (!bytes) return undefined;
      const image = new Int32Array(bytes);
      if (checksum(image) === stored.checksum) return image;
    } catch {
      // The browser has lost the file, or a part of it.
    }
    await this.#discardAll("damaged");
    return undefined;
  }

  /** @param {MemoryImage} image */
  async #store(image) {
    if (!this.#options.storage) return;
    const { store, owner } = this.#options.storage;
    const outcome = await store.write({ owner, image: new Blob([image]), checksum: checksum(image) });
    if (outcome === "full") this.#report("storage");
  }

  /** @param {CheckpointProblem} problem */
  async #discardAll(problem) {
    this.#recent.clear();
    this.#report(problem);
    await this.#options.storage?.store.drop();
  }

  /** @param {CheckpointProblem} problem */
  #report(problem) {
    if (this.#reported.has(problem)) return;
    this.#reported.add(problem);
    this.#options.send({ problem });
  }
}
