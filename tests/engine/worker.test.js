// Runs the module of the built book in Chromium, from a plain static server with a sub-path.

import assert from "node:assert/strict";
import fs from "node:fs";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { launch, serveFolder, TIMEOUT_MS } from "../browser/browser.js";
import { THOROUGH } from "../browser/depth.js";
import { pageOf, SITE } from "../browser/site.js";

const browser = await launch();
after(() => browser.close());

/**
 * Serves the book, and opens a page of it with empty storage.
 * @param {import("node:test").TestContext} context
 * @param {(response: import("node:http").ServerResponse, module: Buffer) => void} [sendModule]
 */
async function visit(context, sendModule) {
  const [site, page] = [await serveFolder(SITE), await browser.newPage()];
  context.after(() => page.close().then(site.close));
  site.intercept = (path, response) => {
    if (!sendModule || !path.endsWith(".bin")) return false;
    sendModule(response, fs.readFileSync(`${SITE}/${path}`));
    return true;
  };
  await page.goto(`${site.url}en/${pageOf("session-2/kill-the-leader")}`, { timeout: TIMEOUT_MS });
  return { page, site };
}

/**
 * Starts a lab and types a command. Resolves with the output if it contains `expected`, or else with the reason why the
 * connection closed.
 * @param {import("playwright-core").Page} page
 * @param {string | null} lab
 * @returns {Promise<string>}
 */
function run(page, lab, command = "", expected = "~# ") {
  return page.evaluate(
    async ({ script, lab, command, expected, timeout }) => {
      /** @type {typeof import("../../book/theme/engine/connect.js")} */
      const { connect } = await import(script);
      return new Promise((resolve) => {
        let output = "";
        setTimeout(() => resolve(`timed out after: ${output}`), timeout);
        const { send } = connect({
          onProgress() {},
          onClose: ({ reason }) => resolve(reason),
          onMessage({ type, text }) {
            if (type === "started") {
              send({ type: "open", terminal: 1, columns: 100, rows: 24 });
              send({ type: "input", terminal: 1, text: command });
            } else if (type === "output") {
              send({ type: "ack", terminal: 1 });
              output += text;
              if (output.includes(expected)) resolve(output);
            }
          },
        });
        send({ type: "start", lab, language: "en", computer: "browser" });
      });
    },
    { script: "/course/assets/engine/connect.js", lab, command, expected, timeout: TIMEOUT_MS },
  );
}

test("a lab fast-forwards, grades its submission and stops", THOROUGH, async (context) => {
  const { page } = await visit(context);
  const commands = "labkit fault kill etcd/leader; labkit clock +10s; labkit submit; echo exit=$?\r";
  assert.match(await run(page, "kill-the-leader", commands, "exit=0"), /earns \d+ of 24 points/);
  assert.equal(await run(page, "kill-the-leader", "labkit stop\r", "never"), "stopped");
  assert.equal(await run(page, "no-such-lab"), "stopped");
});

for (const usesRange of [true, false]) {
  test(`a download that breaks off is resumed ${usesRange ? "with" : "without"} ranges`, THOROUGH, async (context) => {
    let requests = 0;
    const { page } = await visit(context, (response, module) => {
      const from = usesRange ? Number(response.req.headers.range?.match(/\d+/)?.[0] ?? 0) : 0;
      response.writeHead(from > 0 ? 206 : 200, { "Content-Length": module.length - from });
      if (requests++ > 0) response.end(module.subarray(from));
      else response.write(module.subarray(0, 3_000_000), () => setTimeout(() => response.destroy(), 500));
    });
    assert.match(await run(page, "kill-the-leader"), /~# /);
    assert.equal(requests, 2);
  });
}

test("a damaged module is reported and not stored", THOROUGH, async (context) => {
  let isDamaged = true;
  const { page } = await visit(context, (response, module) =>
    response.end(isDamaged ? module.fill(0, 1000, 2000) : module),
  );
  assert.equal(await run(page, "kill-the-leader"), "download");
  isDamaged = false;
  assert.match(await run(page, "kill-the-leader"), /~# /);
});

test("after one lab, another one starts offline", THOROUGH, async (context) => {
  const { page, site } = await visit(context);
  await run(page, "kill-the-leader");
  /** @type {{assets: string[]}} */
  const { assets } = JSON.parse(fs.readFileSync(`${SITE}/assets/engine/edition.json`, "utf8"));
  const isStored = async (/** @type {string} */ path) => !!(await caches.match(`/course/${path}`));
  for (const path of assets) while (!(await page.evaluate(isStored, path))) await sleep(100);
  site.close();
  await page.reload();
  assert.match(await run(page, "the-first-pod", "kubectl get namespaces\r", "kube-system"), /default +Active/);
});

test("a stored module is not downloaded again", THOROUGH, async (context) => {
  let requests = 0;
  const { page } = await visit(context, (response, module) => {
    requests++;
    response.end(module);
  });
  await run(page, "kill-the-leader");
  await page.reload();
  assert.match(await run(page, null), /~# /);
  assert.equal(requests, 1);
});
