// The worker that grades one submission, for gradings.js.

import { instantiate } from "./wasi.js";

/** @param {MessageEvent<{ module: WebAssembly.Module, input: string[] }>} event */
self.onmessage = async ({ data: { module, input } }) => {
  try {
    const instance = await instantiate(module, (line) => self.postMessage(line));
    instance.call("grade", input);
  } catch (error) {
    fail(error instanceof Error ? error.message : String(error));
  }
};

self.onmessageerror = () => fail("the module did not reach the worker");

/** @param {string} error */
function fail(error) {
  self.postMessage(JSON.stringify({ type: "failed", error }));
}
