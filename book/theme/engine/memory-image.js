// Copies the state of an instance of the module, and restores it in a new one. Between two calls, that state is the
// instance's memory and its monotonic clock.

/** @import { Instance } from "./wasi.js" */

const WASM_PAGE_BYTES = 65_536;
const BLOCK_WORDS = 1024;
const HEADER_WORDS = 4;

/**
 * @typedef {Int32Array<ArrayBuffer>} MemoryImage The blocks of 4 KiB that differ from those of a new instance. Its words
 *   are the clock (two words), the number of pages, the number of blocks, their indexes, and their contents.
 */

/**
 * @param {Instance} instance It must not have trapped.
 * @param {Instance} unused An instance of the same module that was never called.
 * @param {number} bytesMax
 * @returns {MemoryImage}
 * @throws {RangeError} If the image exceeds `bytesMax`, or the browser has no memory for it.
 */
export function capture({ memory, clock }, unused, bytesMax) {
  const words = new Int32Array(memory.buffer);
  const blocks = changedBlocks(words, new Int32Array(unused.memory.buffer));
  const contents = HEADER_WORDS + blocks.length;
  const length = contents + blocks.length * BLOCK_WORDS;
  if (length * Int32Array.BYTES_PER_ELEMENT > bytesMax) throw new RangeError(`the image exceeds ${bytesMax} bytes`);
  const image = new Int32Array(length);
  // Rounded up, so that no rounding error can set the clock back.
  new DataView(image.buffer).setFloat64(0, Math.ceil(clock.milliseconds));
  image.set([memory.buffer.byteLength / WASM_PAGE_BYTES, blocks.length], 2);
  image.set(blocks, HEADER_WORDS);
  for (const [position, block] of blocks.entries()) {
    image.set(blockAt(words, block * BLOCK_WORDS), contents + position * BLOCK_WORDS);
  }
  return image;
}

/**
 * @param {Instance} instance An instance of the image's module that was never called.
 * @param {MemoryImage} image
 */
export function restore({ memory, clock }, image) {
  const [pages, count] = image.subarray(2, HEADER_WORDS);
  memory.grow(pages - memory.buffer.byteLength / WASM_PAGE_BYTES);
  const words = new Int32Array(memory.buffer);
  const contents = HEADER_WORDS + count;
  for (const [position, block] of image.subarray(HEADER_WORDS, contents).entries()) {
    words.set(blockAt(image, contents + position * BLOCK_WORDS), block * BLOCK_WORDS);
  }
  clock.milliseconds = new DataView(image.buffer).getFloat64(0);
}

/**
 * Detects accidental damage. `crypto.subtle` is not available on a class server without HTTPS.
 * @param {MemoryImage} image
 */
export function checksum(image) {
  let sum = image.length;
  for (let index = 0; index < image.length; index++) {
    // Both operations are reversible, so a change of one word always changes the result.
    sum = Math.imul(sum ^ image[index], 0x9e3779b1);
    sum ^= sum >>> 15;
  }
  return sum;
}

/** @param {Int32Array} words @param {number} start */
const blockAt = (words, start) => words.subarray(start, start + BLOCK_WORDS);

/** @param {Int32Array} words @param {Int32Array} initial It counts as zero beyond its end. */
function changedBlocks(words, initial) {
  const zeros = new Int32Array(BLOCK_WORDS);
  const blocks = [];
  for (let start = 0; start < words.length; start += BLOCK_WORDS) {
    const before = start < initial.length ? blockAt(initial, start) : zeros;
    if (differ(blockAt(words, start), before)) blocks.push(start / BLOCK_WORDS);
  }
  return blocks;
}

/** @param {Int32Array} block @param {Int32Array} other */
function differ(block, other) {
  for (let index = 0; index < BLOCK_WORDS; index++) {
    if (block[index] !== other[index]) return true;
  }
  return false;
}
