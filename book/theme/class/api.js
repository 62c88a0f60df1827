// Requests to the class server. A token travels only in a header, so that it appears in no log.

import { classUrl } from "../book/membership.js";
import { language, t } from "../book/messages.js";

/** @typedef {Omit<RequestInit, "body"> & { body?: string | Blob, server?: URL }} RequestOptions */

const TIMEOUT_MS = 10_000;
/** A large body gets more time, as on a slow network. */
const BYTES_PER_MS = 20;

export class RequestError extends Error {
  /** @param {string} message @param {number} status 0 if no class server has answered. */
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** @param {unknown} error */
export const statusOf = (error) => (error instanceof RequestError ? error.status : 0);

/** @param {RequestOptions["body"]} body */
const bytesOf = (body) => (body instanceof Blob ? body.size : (body?.length ?? 0));

const unreachable = () => new RequestError(t("The class server cannot be reached."), 0);

/**
 * Sends a request, and rejects with a `RequestError` unless it succeeds.
 * @param {string} token @param {string} path @param {RequestOptions} [options]
 */
export async function request(token, path, options = {}, type = "application/json") {
  const response = await fetch(new URL(`class/${path}`, options.server ?? classUrl), {
    headers: { Authorization: `Bearer ${token}`, "Accept-Language": language, "Content-Type": type },
    cache: "no-store",
    signal: AbortSignal.timeout(TIMEOUT_MS + Math.ceil(bytesOf(options.body) / BYTES_PER_MS)),
    ...options,
  }).catch(() => Promise.reject(unreachable()));
  if (response.ok) return response;
  /** @type {Partial<import("./protocol").Refused>} */
  const { error } = await read(response);
  throw error ? new RequestError(error, response.status) : unreachable();
}

/** A proxy or a network's login page answers with something other than JSON. @param {Response} response */
export const read = (response) => response.json().catch(() => Promise.reject(unreachable()));

/** @param {string} token @param {string} path @param {object} body */
export const post = (token, path, body) =>
  request(token, path, { method: "POST", body: JSON.stringify(body) }).then(read);
