// Runs `labkit class serve`, by default with the course in tests/browser/class, and sends it the requests of scripted students.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { ENGINE, labkit } from "./site.js";

export const COURSE = resolve("tests/browser/class");

/** @param {string} link */
export const tokenOf = (link) => link.split("=")[1];

/**
 * Without a roster, the class is a workshop. With `from`, it continues a copy of that class's folder.
 * @param {{ roster?: string, course?: string, engine?: string | null, from?: string }} [options]
 */
export async function serveClass({ roster, course = COURSE, engine = ENGINE, from } = {}) {
  const home = await mkdtemp(join(tmpdir(), "labkit-"));
  const folder = join(home, "class");
  if (from) await cp(from, folder, { recursive: true });
  const words = ["class", "serve", folder, "--course", course, "--listen", "127.0.0.1:0"];
  if (engine) words.push("--engine", engine);
  if (roster) await writeFile(join(home, "roster.csv"), roster);
  const server = spawn(labkit, [...words, "--json", ...(roster ? ["--roster", join(home, "roster.csv")] : [])], {
    env: { HOME: home, PATH: process.env.PATH },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let messages = "";
  server.stderr.setEncoding("utf8").on("data", (text) => {
    messages += text;
  });
  const exit = once(server, "close");
  const [line] = await Promise.race([once(createInterface(server.stdout), "line"), exit]);
  assert.equal(typeof line, "string", `the server has not started: ${messages}`);
  /** @type {{ wall: string, join: string, links: string }} */
  const printed = JSON.parse(line);
  const url = printed.wall.split("#")[0];
  /** @param {string} link @param {string} method @param {string} path @param {object | string} [content] */
  const ask = async (link, method, path, content) => {
    const [headers, body] = [
      { Authorization: `Bearer ${tokenOf(link)}` },
      typeof content === "object" ? JSON.stringify(content) : content,
    ];
    const response = await fetch(`${url}class/${path}`, { method, headers, body });
    return response.status === 404 ? "" : response.ok ? response.text() : assert.fail(await response.text());
  };
  return {
    ...printed,
    url,
    folder,
    ask,
    /** Returns the standard error of the server so far. */
    messages: () => messages,
    /** @param {string} id */
    async linkOf(id) {
      const rows = (await readFile(printed.links, "utf8")).split(/\r?\n/).map((row) => row.split(","));
      return rows.find(([own]) => own === id)?.at(-1) ?? assert.fail(`no link for ${id}`);
    },
    /** @returns {Promise<import("../../book/theme/class/protocol").Wall>} */
    readWall: async (lab = "colors") => JSON.parse(await ask(printed.wall, "GET", `staff/wall?lab=${lab}`)),
    async close() {
      server.kill();
      await exit;
      // A grader that the server has just started can still write here before it notices that the server has ended.
      await rm(home, { recursive: true, maxRetries: 5 });
    },
  };
}
