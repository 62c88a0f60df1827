// Plays the part of a page and its worker in Node.js. The clocks are scripted, so no test waits.

import assert from "node:assert/strict";
import fs from "node:fs";
import { stripVTControlCharacters } from "node:util";
import { gunzipSync } from "node:zlib";
import { RunningLab } from "../../book/theme/engine/running-lab.js";
import { ENGINE } from "../browser/site.js";

/** @import { StoredCheckpoint } from "../../book/theme/engine/checkpoints.js" */

export const module = await WebAssembly.compile(gunzipSync(fs.readFileSync(ENGINE)));

export const time = { uptimeMs: 0 };
performance.now = () => time.uptimeMs;
Date.now = () => 1_800_000_000_000 + time.uptimeMs;

/** The shell switches bracketed paste mode on at its prompt, and off after a command line. */
const PROMPT = "\x1b[?2004h";
const ENTERED = "\x1b[?2004l";
const TURNS_MAX = 20_000;

const LAB = `
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: tiny}
title: Tiny
minutes: 5
cluster: {etcd: {members: 3}, apiServer: {}}
tasks:
  - id: only
    checks:
      - {id: key, title: Key, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - {id: count, title: Count, points: 2, answer: {id: count, equals: '1', tries: 2}}
`;
const files = {
  "tiny/lab.yaml": btoa(LAB),
  "tiny/README.md": btoa("# Tiny\n\n{{task only}}\n\nPut a key.\n"),
  "tiny/start/submission.yaml": btoa("{apiVersion: labkit.dev/v1, kind: Submission, lab: tiny}"),
};
export const FILES = [JSON.stringify({ folder: "tiny", files })];
export const START = { type: "start", lab: "tiny", language: "en", student: "1001", computer: "0123456789abcdef" };

/** The browser's storage, which outlives its pages. */
export class Storage {
  /** @type {Map<string, string>} */
  records = new Map();
  /** @type {StoredCheckpoint | undefined} */
  checkpoint;
  isFull = false;

  async read() {
    return this.checkpoint;
  }

  /** @param {StoredCheckpoint} checkpoint */
  async write(checkpoint) {
    if (this.isFull) return "full";
    this.checkpoint = checkpoint;
    return "stored";
  }

  async drop() {
    this.checkpoint = undefined;
  }

  copy() {
    return Object.assign(new Storage(), { records: new Map(this.records), checkpoint: this.checkpoint });
  }
}

export class Page {
  /** @type {string[]} */
  problems = [];
  /** @type {import("../../book/theme/engine/gradings.js").Grading[]} */
  gradings = [];
  /** Whether the last start or move has replayed the work. */
  hasReplayed = false;
  /** @type {object[]} */
  inbox = [];
  #isRunning = false;
  #screen = "";
  #storage;
  #lab;

  /** @param {Storage} storage @param {string} owner */
  constructor(storage, owner) {
    this.#storage = storage;
    this.#lab = new RunningLab({
      module,
      files: FILES,
      storage: { store: storage, owner },
      send: ({ message, problem, grading }) => {
        if (message) this.#receive(JSON.parse(message));
        if (problem) this.problems.push(problem);
        if (grading) this.gradings.push(grading);
      },
    });
  }

  /** @param {Storage} storage @param {{ owner?: string, start?: object }} [options] */
  static async open(storage, { owner = "this book", start = {} } = {}) {
    const page = new Page(storage, owner);
    const work = [...storage.records.values()].map((line) => `${line}\n`).join("");
    await page.#lab.start(JSON.stringify({ ...START, work, storageKey: "tiny", ...start }));
    await page.#openTerminal();
    return page;
  }

  /** @param {() => boolean} isDone */
  async until(isDone) {
    for (let turns = 0; !isDone(); turns++) {
      assert.ok(turns < TURNS_MAX, `the lab is stuck after: ${this.#screen}`);
      const pause = await this.#lab.turn(this.inbox.splice(0).map((message) => JSON.stringify(message)));
      time.uptimeMs += this.inbox.length > 0 ? 1 : Math.max(pause, 1);
    }
  }

  /** @param {number} seconds */
  idle(seconds) {
    const endMs = time.uptimeMs + seconds * 1000;
    return this.until(() => time.uptimeMs >= endMs);
  }

  /** @param {string} line */
  enter(line) {
    this.inbox.push({ type: "input", terminal: 1, text: `${line}\r` });
  }

  /** Returns the output of a command. @param {string} line */
  run(line) {
    this.enter(line);
    return this.#readToPrompt();
  }

  /** Runs a command that restarts the lab. @param {string} line */
  async move(line) {
    this.hasReplayed = false;
    this.enter(line);
    await this.until(() => !this.#isRunning);
    await this.#openTerminal();
  }

  async #openTerminal() {
    await this.until(() => this.#isRunning);
    this.inbox.push({ type: "open", terminal: 1, columns: 160, rows: 50 });
    await this.#readToPrompt();
  }

  async #readToPrompt() {
    this.#screen = "";
    await this.until(() => this.#screen.includes(PROMPT));
    const [printed] = this.#screen.split(PROMPT);
    return stripVTControlCharacters(printed.split(ENTERED).at(-1) ?? "")
      .replaceAll("\r", "")
      .trim();
  }

  /** @param {import("../../book/theme/lab/protocol").ToPage} message */
  #receive(message) {
    if (message.type === "stopped") assert.fail(message.error?.message);
    switch (message.type) {
      case "started":
      case "restarting":
        this.#isRunning = message.type === "started";
        break;
      case "replaying":
        this.hasReplayed = true;
        break;
      case "output":
        this.#screen += message.text;
        this.inbox.push({ type: "ack", terminal: 1 });
        break;
      case "saved":
        for (const [key, line] of Object.entries(message.changes)) {
          if (line === null) this.#storage.records.delete(key);
          else this.#storage.records.set(key, line);
        }
        break;
    }
  }
}
