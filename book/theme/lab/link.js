// Work as a link: the address of the lab's page, `#copy=`, and the exported journal in zlib and URL-safe Base64. A
// browser does not send that part of an address to the server. Nothing here needs a secure context.

import { t } from "../book/messages.js";
import { COPY_PREFIX } from "../book/page.js";
import { accepted, askEngine } from "./ask-engine.js";

/** Firefox refuses addresses of more than 1 MiB. */
const ENCODED_LENGTH_MAX = 1_000_000;
/** A journal contains at most a submission of 8 MiB and the home folder. */
const JOURNAL_BYTES_MAX = 16 * 1024 * 1024;
/** A browser inflates each piece at once, and a piece can grow a thousandfold. */
const PIECE_BYTES = 1024;

/**
 * Returns a link that opens a copy of the latest state of any work.
 * @param {URL | string} labPageUrl @param {string} work
 */
export async function copyLink(labPageUrl, work) {
  const [answer] = await askEngine([{ copies: [work], action: { verb: "share" } }]);
  return linkToExport(labPageUrl, accepted(answer).text);
}

/**
 * Returns a link that contains an export. Rejects with a message for the reader if the work is too large.
 * @param {URL | string} labPageUrl @param {string} exported
 * @returns {Promise<string>}
 */
export async function linkToExport(labPageUrl, exported) {
  const journal = new Blob([exported]);
  const bytes = await new Response(journal.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
  const base64 = btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(""));
  if (base64.length > ENCODED_LENGTH_MAX || journal.size > JOURNAL_BYTES_MAX) {
    throw new Error(t("This work is too large for a link. Delete large files, or export the work instead."));
  }
  const url = new URL(labPageUrl, location.href);
  url.hash = COPY_PREFIX + base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  return url.href;
}

/**
 * Returns the journal in a link. Rejects with a message for the reader.
 * @param {string} hash @param {string} lab @param {import("./connection").Listener["onProgress"]} onProgress
 */
export async function readLink(hash, lab, onProgress) {
  const encoded = hash.slice(COPY_PREFIX.length);
  const text = encoded.length > ENCODED_LENGTH_MAX ? null : await inflate(encoded).catch(() => "");
  if (text === null) throw new Error(t("This link contains too much data to be the work of a lab."));
  const damaged = new Error(t("This link is damaged or incomplete. Ask for it again, and copy all of it."));
  if (!text) throw damaged;
  const [answer] = await askEngine([{ copies: [text], action: { verb: "summarize" } }], onProgress);
  if ("refused" in answer && !answer.refused.newerRelease) throw damaged;
  const { summary } = accepted(answer);
  if (summary.lab !== lab) throw new Error(t("This link contains the work of another lab."));
  return { text, ...summary };
}

/** Returns `null` if the text exceeds the limit. @param {string} encoded */
async function inflate(encoded) {
  const binary = atob(encoded.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
  let offset = 0;
  const pieces = new ReadableStream({
    pull(controller) {
      if (offset < bytes.length) controller.enqueue(bytes.subarray(offset, offset + PIECE_BYTES));
      else controller.close();
      offset += PIECE_BYTES;
    },
  });
  const reader = pieces.pipeThrough(new DecompressionStream("deflate")).getReader();
  const chunks = [];
  let size = 0;
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    size += next.value.length;
    if (size > JOURNAL_BYTES_MAX) return reader.cancel().then(() => null);
    chunks.push(next.value);
  }
  return new Blob(chunks).text();
}
