// The checkpoints that a worker keeps in memory, for undo and redo.

/** @import { WorkPosition } from "../lab/protocol" */
/** @import { MemoryImage } from "./memory-image.js" */

export const COUNT_MAX = 6;
/** The limit of all checkpoints together, and thus of the stored one. */
export const BYTES_MAX = 128 * 1024 * 1024;

export class RecentCheckpoints {
  /** Oldest first. @type {{ position: WorkPosition, image: MemoryImage }[]} */
  #checkpoints = [];

  /** @param {WorkPosition} position @param {MemoryImage} image */
  add(position, image) {
    this.#checkpoints.push({ position, image });
    while (this.#checkpoints.length > COUNT_MAX || this.#bytes() > BYTES_MAX) this.#evict();
  }

  positions() {
    return this.#checkpoints.map(({ position }) => position);
  }

  /** @param {number} index */
  image(index) {
    return this.#checkpoints[index].image;
  }

  clear() {
    this.#checkpoints = [];
  }

  #bytes() {
    return this.#checkpoints.reduce((total, { image }) => total + image.byteLength, 0);
  }

  /** An older copy of a state goes first, so that commands that only read do not displace the earlier states. */
  #evict() {
    const states = this.#checkpoints.map(({ position }) => position.state);
    const repeated = states.findIndex((state, index) => states.includes(state, index + 1));
    this.#checkpoints.splice(Math.max(repeated, 0), 1);
  }
}
