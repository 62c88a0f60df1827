// What an instructor waits for: the first page of `book serve` and `class serve`, and the wall's preview of a change.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listLabs, newCourse, OWN_LAB } from "./courses.js";

/** @typedef {import("./computer.js").User} User */

const FIRST_PAGE = "/en/index.html";

/** @type {import("./main.js").Benchmark} */
export async function* bookServe(computer, size) {
  const { input, terminal } = await courseToServe(computer.addUser("instructor"), size);
  const seconds = await computer.time(async () => {
    const line = await terminal.serve("book", "serve", "--port", "0");
    await request(new URL(FIRST_PAGE, line.match(/http:\S+/)?.[0]));
  });
  yield { wait: "the first page of `book serve`", input, seconds };
}

/** @type {import("./main.js").Benchmark} */
export async function* classServe(computer, size) {
  const { input, terminal } = await courseToServe(computer.addUser("instructor"), size);
  const seconds = await computer.time(async () => {
    const { wall } = await serveClass(terminal, 1);
    await request(new URL(FIRST_PAGE, wall));
  });
  yield { wait: "the first page of `class serve`", input, seconds };
}

/** @type {import("./main.js").Benchmark} */
export async function* preview(computer, size) {
  const count = size === "small" ? 5 : 50;
  const course = await newCourse(computer.addUser("instructor"));
  listLabs(course, [OWN_LAB]);
  const { wall, links } = await serveClass(course, count);
  if (!(await hasPreview(wall))) return;
  for (const [index, link] of links.entries()) await study(computer.addUser(`student-${index}`), link, index);
  await order(wall, "penalty", { seen: null, penalty: { percentPerDay: 10 } });
  await computer.becomeIdle();
  const seen = { due: null, weight: null };
  for (const { due, late } of [
    { due: "2100-01-01T00:00:00Z", late: 0 },
    { due: "2020-01-01T00:00:00Z", late: count },
  ]) {
    const deadline = { lab: OWN_LAB, seen, terms: { ...seen, due }, timeZone: "UTC" };
    const seconds = await computer.time(async () => {
      const changed = await order(wall, "preview", { path: "deadline", body: deadline });
      if (changed.length !== late) throw new Error(`the deadline changes ${changed.length} grades, not ${late}`);
    });
    yield { wait: "the wall's preview of a deadline", input: `${count} students, ${late} of them late`, seconds };
  }
}

/** @param {User} instructor @param {import("./main.js").Size} size */
async function courseToServe(instructor, size) {
  if (size === "small") return { input: "a new course", terminal: await newCourse(instructor) };
  return { input: "the built-in course", terminal: instructor };
}

/** Serves a class on the loopback, and returns the links to its wall and for its students. @param {User} instructor @param {number} count */
async function serveClass(instructor, count) {
  const roster = join(instructor.home, "roster.csv");
  const ids = Array.from({ length: count }, (_, index) => 20260000 + index);
  writeFileSync(roster, `id\n${ids.join("\n")}\n`);
  const options = ["--roster", roster, "--listen", "127.0.0.1:0", "--json"];
  /** @type {{ wall: string, links: string }} */
  const { wall, links } = JSON.parse(
    await instructor.serve("class", "serve", join(instructor.home, "class"), ...options),
  );
  return { wall, links: readFileSync(links, "utf8").match(/http:[^\s,"]+/g) ?? [] };
}

/** Joins the class, and earns points with work that no other student has. @param {User} student @param {string} link @param {number} index */
async function study(student, link, index) {
  await student.run("join", link, "--out", "course");
  const terminal = student.in("course");
  await terminal.run("start", OWN_LAB);
  await terminal.run("kubectl", "create", "configmap", `notes-${index}`);
  await terminal.run("kubectl", "create", "deployment", "web", "--image=nginx", "--replicas=2");
  await terminal.run("clock", "+1m");
  await terminal.run("stop");
}

/** Release 0.3.0 does not know the request, while a later one refuses it for its empty body. @param {string} wall */
async function hasPreview(wall) {
  const reply = await fetch(...staffRequest(wall, "preview", {}));
  return reply.status === 400;
}

/** Sends a request of the wall, and returns its reply. @param {string} wall @param {string} path @param {object} body */
async function order(wall, path, body) {
  return JSON.parse(await request(...staffRequest(wall, path, body)));
}

/** @param {string} wall @param {string} path @param {object} body @returns {[URL, RequestInit]} */
function staffRequest(wall, path, body) {
  const headers = { authorization: `Bearer ${wall.split("=")[1]}` };
  return [new URL(`/class/staff/${path}`, wall), { method: "POST", headers, body: JSON.stringify(body) }];
}

/** Returns the text of a reply. Throws unless the request succeeds. @param {URL} url @param {RequestInit} [options] */
async function request(url, options) {
  const reply = await fetch(url, options);
  const text = await reply.text();
  if (!reply.ok) throw new Error(`${url.pathname}: ${reply.status} ${text}`);
  return text;
}
