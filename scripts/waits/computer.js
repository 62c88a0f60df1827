// A temporary folder in which a copy of labkit is installed, and its users. The copy tells the processes of a benchmark
// from those of any other labkit.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { constants, copyFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { ifRunning, processesOf, processorSeconds } from "./processes.js";

/** A computer is idle if it uses less than a twentieth of a core for two seconds. */
const IDLE_MS = 2000;
const IDLE_SECONDS_MAX = 0.1;

export class Computer {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "labkit-")));
  binary = join(this.folder, "labkit");
  /** The end of each server. Only then does the kernel add its time to that of this script. @type {Promise<unknown>[]} */
  serverExits = [];

  /** @param {string} binary */
  constructor(binary) {
    copyFileSync(binary, this.binary, constants.COPYFILE_FICLONE);
  }

  /** Creates a user with an empty home folder. @param {string} name */
  addUser(name) {
    const home = join(this.folder, "home", name);
    mkdirSync(home, { recursive: true });
    return new User(this, home, home);
  }

  /** Returns the processor time that all of labkit's processes use during an action. @param {() => Promise<unknown>} action */
  async time(action) {
    const before = processorSeconds(this.binary);
    await action();
    return processorSeconds(this.binary) - before;
  }

  /** Waits for the end of the work that servers do in the background. */
  async becomeIdle() {
    while ((await this.time(() => sleep(IDLE_MS))) > IDLE_SECONDS_MAX);
  }

  /** Kills the daemons and the servers, and deletes the folder. */
  async remove() {
    for (let ids = processesOf(this.binary); ids.length > 0; ids = processesOf(this.binary)) {
      for (const id of ids) ifRunning(() => process.kill(id, "SIGKILL"));
      await sleep(100);
    }
    await Promise.all(this.serverExits);
    rmSync(this.folder, { recursive: true });
  }
}

/** A user's terminal. No setting and no cache of the real user reaches it. */
export class User {
  /** @param {Computer} computer @param {string} home @param {string} folder The working folder. */
  constructor(computer, home, folder) {
    this.computer = computer;
    this.home = home;
    this.folder = folder;
    const path = `${computer.folder}:${process.env.PATH}`;
    this.options = { cwd: folder, env: { HOME: home, TMPDIR: computer.folder, PATH: path, SHELL: "bash" } };
  }

  /** Returns a terminal in a subfolder. @param {string} name */
  in(name) {
    return new User(this.computer, this.home, join(this.folder, name));
  }

  /** Runs labkit, and returns its output. Throws if it fails. @param {string[]} words */
  async run(...words) {
    const running = promisify(execFile)(this.computer.binary, words, { ...this.options, maxBuffer: Infinity });
    running.child.stdin?.end();
    return (await running).stdout;
  }

  /** Runs labkit, and returns the processor time. @param {string[]} words */
  time(...words) {
    return this.computer.time(() => this.run(...words));
  }

  /** Starts a server, and returns the first line of its output that has an address. @param {string[]} words */
  async serve(...words) {
    const server = spawn(this.computer.binary, words, { ...this.options, stdio: ["ignore", "pipe", "pipe"] });
    this.computer.serverExits.push(once(server, "exit"));
    let errors = "";
    server.stderr.on("data", (text) => (errors += text));
    for await (const line of createInterface(server.stdout)) {
      if (line.includes("http://")) return line;
    }
    throw new Error(`labkit ${words.join(" ")} has ended: ${errors}`);
  }
}
