// Reads the resource usage of a page in Chromium, with its workers. Needs Linux.

import fs from "node:fs";

/**
 * Returns the processor time and the private memory of the page's process. Chromium also starts a spare one.
 * @param {import("playwright-core").Browser} browser
 */
export async function usage(browser) {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  const usages = renderers.map(({ id, cpuTime }) => ({
    seconds: cpuTime,
    megabytes: Number(fs.readFileSync(`/proc/${id}/status`, "utf8").match(/RssAnon:\s+(\d+)/)?.[1]) / 1000,
    clock: performance.now() / 1000,
  }));
  return usages.sort((one, other) => other.megabytes - one.megabytes)[0];
}
