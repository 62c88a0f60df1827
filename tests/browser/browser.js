// Starts the browsers that are installed on this computer, and serves a folder as a plain web server would.

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { chromium, firefox } from "playwright-core";

/** A busy computer can be slow. No test depends on this limit. */
export const TIMEOUT_MS = 180_000;

/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };

/** @param {string[]} names */
const findProgram = (...names) =>
  execFileSync("sh", ["-c", names.map((name) => `command -v ${name}`).join(" || ")], { encoding: "utf8" }).trim();

/**
 * Playwright drives a stock Firefox with WebDriver BiDi. Its newest versions use commands that Firefox ESR lacks.
 * @param {"chromium" | "firefox"} [name]
 */
export function launch(name = "chromium") {
  return name === "firefox"
    ? firefox.launch({ channel: "moz-firefox", executablePath: findProgram("firefox-esr", "firefox") })
    : chromium.launch({ executablePath: findProgram("chromium"), args: ["--disable-gpu", "--disable-quic"] });
}

/**
 * Serves a folder below a path, without any special header. A test can replace responses with `intercept`.
 * @param {string} folder
 */
export async function serveFolder(folder) {
  const site = {
    url: "",
    /** Returns true if it has answered. @type {(path: string, response: import("node:http").ServerResponse) => boolean} */
    intercept: () => false,
    close: () => server.close().closeAllConnections(),
  };
  const server = createServer(async (request, response) => {
    const path = new URL(request.url ?? "", site.url).pathname
      .replace(/^\/course\//, "")
      .replace(/(^|\/)$/, "$1index.html");
    if (site.intercept(path, response)) return;
    const body = await readFile(join(folder, path)).catch(() => null);
    response
      .writeHead(body ? 200 : 404, { "Content-Type": TYPES[extname(path)] ?? "application/octet-stream" })
      .end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  site.url = `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}/course/`;
  return site;
}
