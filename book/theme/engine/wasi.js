// Runs the engine's module, in a worker or in Node.js. The module needs only a clock, random bytes and the standard
// streams from WASI.

const [SUCCESS, BAD_DESCRIPTOR, NOT_IMPLEMENTED] = [0, 8, 52];
const [STDIN, STDOUT] = [0, 1];
const REALTIME_CLOCK = 0;

/**
 * @typedef {object} Instance
 * @property {(name: string, input: string[]) => number} call Calls an exported function with these
 *   lines on standard input. Throws if the engine crashes; the instance cannot be used afterwards.
 * @property {WebAssembly.Memory} memory
 * @property {MonotonicClock} clock
 */

/**
 * @param {WebAssembly.Module} module
 * @param {(line: string) => void} onLine Receives each line of standard output as soon as it is complete.
 * @returns {Promise<Instance>}
 */
export async function instantiate(module, onLine) {
  const streams = new Streams(onLine);
  const clock = new MonotonicClock();
  const functions = systemCalls(() => memory.buffer, streams, clock);
  /** @type {Record<string, WebAssembly.ModuleImports>} */
  const imports = {};
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    imports[from] = { ...imports[from], [name]: functions[name] ?? (() => NOT_IMPLEMENTED) };
  }
  const { exports } = await WebAssembly.instantiate(module, imports);
  const memory = /** @type {WebAssembly.Memory} */ (exports.memory);
  return {
    memory,
    clock,
    call(name, input) {
      streams.input = new TextEncoder().encode(input.join("\n"));
      try {
        return /** @type {() => number} */ (exports[name])();
      } catch (cause) {
        // A panic has written its message before it traps.
        throw new Error(streams.errors.replace(/^note: .*/m, "").trim() || String(cause), { cause });
      }
    },
  };
}

/** The module's memory holds readings of this clock, so a restored checkpoint must continue from its own time. */
class MonotonicClock {
  #offsetMs = 0;

  get milliseconds() {
    return performance.now() + this.#offsetMs;
  }

  set milliseconds(value) {
    this.#offsetMs = value - performance.now();
  }
}

class Streams {
  input = new Uint8Array();
  errors = "";
  #line = "";
  #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  #onLine;

  /** @param {(line: string) => void} onLine */
  constructor(onLine) {
    this.#onLine = onLine;
  }

  /** @param {Uint8Array} buffer */
  read(buffer) {
    const part = this.input.subarray(0, buffer.length);
    buffer.set(part);
    this.input = this.input.subarray(part.length);
    return part.length;
  }

  /**
   * @param {number} descriptor
   * @param {Uint8Array} bytes
   */
  write(descriptor, bytes) {
    const text = this.#decoder.decode(bytes, { stream: true });
    if (descriptor === STDOUT) {
      const lines = (this.#line + text).split("\n");
      this.#line = lines.pop() ?? "";
      for (const line of lines) this.#onLine(line);
    } else {
      this.errors += text;
    }
    return bytes.length;
  }
}

/**
 * @param {() => ArrayBuffer} memory The buffer is replaced whenever the memory grows.
 * @param {Streams} streams
 * @param {MonotonicClock} monotonic
 * @returns {Record<string, ((...values: number[]) => number) | undefined>}
 */
function systemCalls(memory, streams, monotonic) {
  let lastView = new DataView(new ArrayBuffer(0));
  // Tokio reads the clock at every timer, and a new view would cost more than the clock.
  const view = () => {
    if (lastView.buffer !== memory()) lastView = new DataView(memory());
    return lastView;
  };
  /** @type {(list: number, count: number, result: number, transfer: (buffer: Uint8Array) => number) => number} */
  const transferAll = (list, count, result, transfer) => {
    let total = 0;
    for (let entry = list >>> 0; count-- > 0; entry += 8) {
      total += transfer(new Uint8Array(memory(), view().getUint32(entry, true), view().getUint32(entry + 4, true)));
    }
    view().setUint32(result >>> 0, total, true);
    return SUCCESS;
  };
  return {
    clock_time_get(clock, _precision, result) {
      const milliseconds = clock === REALTIME_CLOCK ? Date.now() : monotonic.milliseconds;
      view().setBigUint64(result >>> 0, BigInt(Math.round(milliseconds * 1000)) * 1000n, true);
      return SUCCESS;
    },
    random_get(address, length) {
      crypto.getRandomValues(new Uint8Array(memory(), address >>> 0, length));
      return SUCCESS;
    },
    environ_sizes_get(count, size) {
      for (const result of [count, size]) view().setUint32(result >>> 0, 0, true);
      return SUCCESS;
    },
    environ_get: () => SUCCESS,
    fd_prestat_get: () => BAD_DESCRIPTOR,
    fd_read: (descriptor, list, count, result) =>
      descriptor === STDIN ? transferAll(list, count, result, (buffer) => streams.read(buffer)) : BAD_DESCRIPTOR,
    fd_write: (descriptor, list, count, result) =>
      transferAll(list, count, result, (bytes) => streams.write(descriptor, bytes)),
  };
}
