// Gets the engine's module from the browser's storage, or else from the server. The file is compressed already, so the
// server needs no special configuration.

import { siteUrl } from "./edition.js";

/** Pauses before a download that has failed is resumed. */
const RETRY_DELAYS_MS = [500, 2000, 5000];
/** A download fails if no byte arrives for this long. */
const STALL_MS = 20_000;

/** @typedef {(loaded: number) => void} OnProgress */

/**
 * @param {{path: string, bytes: number}} file
 * @param {OnProgress} onProgress
 * @returns {Promise<WebAssembly.Module>}
 */
export async function loadModule({ path, bytes }, onProgress) {
  const url = new URL(path, siteUrl);
  const cache = await openCache();
  const stored = await cache?.match(url).catch(() => undefined);
  // A stored copy that is damaged is replaced.
  const known = stored && (await WebAssembly.compileStreaming(stored).catch(() => undefined));
  if (known) return known;
  const file = await download(url, bytes, onProgress);
  const module = await WebAssembly.compileStreaming(decompress(file));
  // If the storage is full, the next start downloads the module again.
  if (cache) await replaceContent(cache, url, file).catch(() => {});
  return module;
}

/** Pages without HTTPS have no storage, and the reader may have blocked it. */
async function openCache() {
  try {
    return await caches.open(`labkit module ${siteUrl.pathname}`);
  } catch {
    return undefined;
  }
}

/**
 * @param {Cache} cache
 * @param {URL} url
 * @param {Blob} file
 */
async function replaceContent(cache, url, file) {
  for (const old of await cache.keys()) await cache.delete(old);
  // Stored without compression, so that later labs start faster.
  await cache.put(url, decompress(file));
}

/** @param {Blob} file The checksum of gzip detects damage. */
function decompress(file) {
  const body = file.stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(body, { headers: { "Content-Type": "application/wasm" } });
}

/**
 * @param {URL} url
 * @param {number} size
 * @param {OnProgress} onProgress
 */
async function download(url, size, onProgress) {
  const part = { chunks: [], bytes: 0 };
  onProgress(0);
  for (let failures = 0; ;) {
    const before = part.bytes;
    try {
      await receiveRest(url, part, onProgress);
      if (part.bytes === size) return new Blob(part.chunks);
      throw new Error(`received ${part.bytes} of ${size} bytes`);
    } catch (error) {
      // An attempt that has made progress does not count.
      const delay = RETRY_DELAYS_MS[part.bytes > before ? 0 : failures++];
      if (delay === undefined || part.bytes > size) throw error;
      await new Promise((resolve) => setTimeout(resolve, delay));
    }
  }
}

/**
 * @param {URL} url
 * @param {{chunks: BlobPart[], bytes: number}} part The beginning of the file, which this function extends.
 * @param {OnProgress} onProgress
 */
async function receiveRest(url, part, onProgress) {
  const stalled = new AbortController();
  const watch = () => setTimeout(() => stalled.abort(new Error("the server stopped sending")), STALL_MS);
  let timer = watch();
  try {
    const headers = new Headers(part.bytes > 0 ? [["Range", `bytes=${part.bytes}-`]] : []);
    const response = await fetch(url, { headers, signal: stalled.signal });
    if (!response.ok || !response.body) throw new Error(`HTTP ${response.status}`);
    // A server that ignores `Range` sends the beginning again.
    let repeated = response.status === 206 ? 0 : part.bytes;
    const reader = response.body.getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      clearTimeout(timer);
      timer = watch();
      const chunk = next.value.subarray(repeated);
      repeated -= next.value.length - chunk.length;
      part.chunks.push(chunk);
      part.bytes += chunk.length;
      onProgress(part.bytes);
    }
  } finally {
    clearTimeout(timer);
  }
}
