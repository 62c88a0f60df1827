// Finds the processes of a binary in /proc, and reads their processor time.

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

const TICKS_PER_SECOND = Number(execFileSync("getconf", ["CLK_TCK"]));

/** Returns the ids of the processes that run a binary. @param {string} binary */
export function processesOf(binary) {
  const ids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return ids.filter((id) => ifRunning(() => readlinkSync(`/proc/${id}/exe`)) === binary);
}

/**
 * Returns the processor time of this script's children that have ended, and of the binary's running processes with their
 * children. So a daemon counts while it runs, and a worker also afterwards.
 * @param {string} binary
 */
export function processorSeconds(binary) {
  let ticks = ticksOf(process.pid).children;
  for (const id of processesOf(binary)) {
    const { own = 0, children = 0 } = ifRunning(() => ticksOf(id)) ?? {};
    ticks += own + children;
  }
  return ticks / TICKS_PER_SECOND;
}

/** Reads the fields 14 to 17 of proc_pid_stat(5). The name in the second field can contain spaces. @param {number} id */
function ticksOf(id) {
  const stat = readFileSync(`/proc/${id}/stat`, "utf8");
  const fromThird = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [user, system, childrenUser, childrenSystem] = fromThird.slice(11, 15).map(Number);
  return { own: user + system, children: childrenUser + childrenSystem };
}

/**
 * Returns nothing for a process that has ended meanwhile, or that belongs to another user.
 * @template T @param {() => T} access
 */
export function ifRunning(access) {
  try {
    return access();
  } catch {
    return undefined;
  }
}
