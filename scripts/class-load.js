// Measures `labkit class serve` with scripted students on the loopback. Each saves a step and sends a pulse every five seconds.
// With KILLS, the server is killed that often instead, and each acknowledged step must be there after the restart.
//
//   node scripts/class-load.js LABKIT STUDENTS SECONDS [KILLS]

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const PERIOD_MS = 5000;
/** The server takes ten requests a second from one link. */
const REQUEST_MS = 100;
const SAMPLES = "engine/cli/tests/samples/0.1.0-2718534";
const labkit = process.argv[2] ?? "target/release/labkit";
const [count = 1000, seconds = 600, kills = 0] = process.argv.slice(3).map(Number);
const folder = mkdtempSync(join(tmpdir(), "labkit-class-"));
const journal = readFileSync(`${SAMPLES}/browser/kill-the-leader.labkit.json`, "utf8");

/** @typedef {{ id: string, token: string, agent: Agent, saved: number, savedAt: number[], base: string }} Student */

/** Returns a journal with more steps. Their number is also that of the hints, which the wall shows. @param {number} steps */
function journalWith(steps) {
  const { kept, snapshot } = JSON.parse(journal);
  for (let step = 1; step <= steps; step++) {
    snapshot.atMs += PERIOD_MS;
    snapshot.steps.push({ atMs: snapshot.atMs, task: 0, step: { etcdctl: `put -- step ${step}` } });
  }
  snapshot.effort.hints = { survive: steps };
  return JSON.stringify({ kept, snapshot });
}

/**
 * Lets the server convert journals in the folder of a student, and returns the line of each step.
 * @param {Student} author @param {number} steps
 */
async function recordSteps(author, steps) {
  const file = `${folder}/class/work/${author.token.slice(0, 16)}/kill-the-leader.labkit.json`;
  for (let step = 1; step <= steps; step++) {
    const receipt = JSON.stringify({ received: new Date() });
    writeFileSync(file, `{"class":${receipt},\n${journalWith(step).slice(1)}`);
    await send(author, "POST", "records/kill-the-leader");
    await sleep(REQUEST_MS);
  }
  const lines = await fetchEntries(author);
  if (lines.length !== steps) throw new Error(`the server has stored ${lines.length} of ${steps} journals`);
  return lines;
}

/** @param {Student} student */
async function fetchEntries(student) {
  const { text } = await send(student, "GET", "records/kill-the-leader");
  return text.split("\n").filter((line) => line.startsWith('{"entry"'));
}

async function start(address = "127.0.0.1:0") {
  const words = ["class", "serve", `${folder}/class`, "--course", folder, "--roster", `${folder}/roster.csv`];
  const child = spawn(labkit, [...words, "--listen", address, "--json"], { stdio: ["ignore", "pipe", "ignore"] });
  const [line] = await once(createInterface(child.stdout), "line");
  /** @type {{ address: string, wall: string, links: string }} */
  const printed = JSON.parse(line);
  return { child, ...printed };
}

/**
 * @param {{ token: string, agent: Agent }} sender @param {string} method @param {string} path
 * @returns {Promise<{ status: number, text: string, ms: number }>} The status is 0 if there was no reply.
 */
function send({ token, agent }, method, path, body = "") {
  const began = performance.now();
  return new Promise((resolve) => {
    /** @param {number} status */
    const end = (status, text = "") => resolve({ status, text, ms: performance.now() - began });
    const options = { method, agent, headers: { authorization: `Bearer ${token}` } };
    const sent = request(`http://${server.address}/class/${path}`, options, (reply) => {
      let text = "";
      reply.setEncoding("utf8").on("error", () => end(0));
      reply.on("data", (part) => (text += part)).on("end", () => end(reply.statusCode ?? 0, text));
    });
    sent.on("error", () => end(0)).end(body);
  });
}

/** @param {Student} student */
async function study(student) {
  await sleep(Math.random() * PERIOD_MS);
  while (isRunning && student.saved < entries.length) {
    const next = sleep(PERIOD_MS);
    const query = student.base ? `?base=${student.base}` : "";
    const saved = await send(student, "POST", `records/kill-the-leader${query}`, `${entries[student.saved]}\n`);
    if (saved.status === 200) {
      const { revision, needsAll } = JSON.parse(saved.text);
      student.base = revision;
      // A real client would now send everything, which could hide a loss. This one repeats only the last step.
      if (!needsAll) student.savedAt[++student.saved] = performance.now();
    }
    const replies = [saved, await send(student, "POST", "pulse", '{"lab":"kill-the-leader"}')];
    times.push(...replies.map(({ status, ms }) => (status === 200 ? ms : Number.POSITIVE_INFINITY)));
    await next;
  }
}

/** Fetches the wall, and notes its age and the acknowledged steps that it lacks. */
async function look() {
  const acknowledged = new Map(students.map(({ id, saved }) => [id, saved]));
  const { text } = await send(staff, "GET", "staff/wall?lab=kill-the-leader");
  /** @type {{ id: string, work: { hints: number } | null }[]} */
  const rows = JSON.parse(text).students;
  lost += rows.filter(({ id, work }) => (work?.hints ?? 0) < (acknowledged.get(id) ?? 0)).length;
  const now = performance.now();
  for (const { id, savedAt } of students)
    behindMs = Math.max(behindMs, now - (savedAt[(shown.get(id) ?? 0) + 1] ?? now));
  for (const { id, work } of rows) shown.set(id, work?.hints ?? 0);
}

const ids = Array.from({ length: count + 1 }, (_, index) => String(20260000 + index));
writeFileSync(`${folder}/roster.csv`, `id\n${ids.join("\n")}\n`);
const sessions = "[{id: a, title: A, labs: ['builtin:kill-the-leader']}]";
writeFileSync(`${folder}/course.yaml`, `{apiVersion: labkit.dev/v1, kind: Course, title: Load, sessions: ${sessions}}`);
let server = await start();
const staff = { token: server.wall.split("=")[1] ?? "", agent: new Agent() };
/** @type {Student[]} */
const [author, ...students] = [...readFileSync(server.links, "utf8").matchAll(/^(\d+),.*=(\w+)/gm)].map(
  ([, id = "", token = ""]) => {
    return { id, token, agent: new Agent({ keepAlive: true }), saved: 0, savedAt: [], base: "" };
  },
);
// Each restart makes the run longer.
const entries = await recordSteps(author, Math.ceil((1000 * seconds) / PERIOD_MS) + kills + 1);
/** @type {number[]} */
const times = [];
/** @type {Map<string, number>} */
const shown = new Map();
let [isRunning, lost, behindMs, memoryKb] = [true, 0, 0, 0];
const studying = Promise.all(students.map(study));
for (let round = 0; round < kills; round++) {
  await sleep((Math.random() * 2000 * seconds) / kills);
  server.child.kill("SIGKILL");
  await once(server.child, "exit");
  server = await start(server.address);
  await look();
}
for (const end = performance.now() + 1000 * seconds; kills === 0 && performance.now() < end; await sleep(2000)) {
  await look();
  memoryKb = Math.max(memoryKb, Number(execFileSync("ps", ["-o", "rss=", "-p", String(server.child.pid)])));
}
isRunning = false;
await studying;
for (const student of students) {
  const stored = new Set(await fetchEntries(student));
  lost += entries.slice(0, student.saved).filter((line) => !stored.has(line)).length;
}
server.child.kill();
rmSync(folder, { recursive: true });

times.sort((a, b) => a - b);
const percentile = (/** @type {number} */ share) => times[Math.floor(share * (times.length - 1))]?.toFixed(1);
const saves = students.reduce((sum, { saved }) => sum + saved, 0);
console.log(`${count} students, ${saves} acknowledged saves, ${kills} kills, ${lost} lost`);
if (kills === 0) {
  console.log(`replies: median ${percentile(0.5)} ms, 99% within ${percentile(0.99)} ms, slowest ${percentile(1)} ms`);
  console.log(`server: ${Math.round(memoryKb / 1024)} MB; wall: at most ${(behindMs / 1000).toFixed(1)} s behind`);
}
process.exit(lost === 0 && saves > 0 ? 0 : 1);
