// Creates the courses of the benchmarks. The binary that is measured writes them, so every release can read its own.

import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** @typedef {import("./computer.js").User} User */

/** The lab that `labkit new course` writes. */
export const OWN_LAB = "two-replicas";

/** Each function returns a terminal in the course's folder. @param {User} author */
export async function newCourse(author, name = "new") {
  await author.run("new", "course", name);
  return author.in(name);
}

/** A new course that also lists all built-in labs and drills. @param {User} author */
export async function referringCourse(author) {
  const labs = await builtInLabs(author);
  const course = await newCourse(author, "referring");
  listLabs(course, [OWN_LAB, ...labs.map((lab) => `builtin:${lab}`), "builtin:drills"]);
  return course;
}

/** A course that has a copy of each built-in lab in its folder. @param {User} author */
export async function copiedCourse(author) {
  const labs = await builtInLabs(author);
  for (const lab of labs) await author.run("new", "lab", lab, "--from", `builtin:${lab}`, "--dir", "copied");
  const course = author.in("copied");
  listLabs(course, labs);
  return course;
}

/**
 * Returns a new course, or one with all built-in labs, and its name for the table.
 * @param {User} author @param {import("./main.js").Size} size
 */
export async function courseOfSize(author, size) {
  if (size === "small") return { input: "a new course", course: await newCourse(author) };
  return { input: "a course that lists the built-in labs", course: await referringCourse(author) };
}

/** Adds a check to the course's own lab, so that its results cannot be reused. @param {User} course */
export function editOwnLab(course) {
  const check = "{id: added, points: 1, runs: {of: deployment/web, pods: 2}}";
  appendFileSync(join(course.folder, OWN_LAB, "lab.yaml"), `      - ${check}\n`);
}

/** Replaces course.yaml by one with a single session. @param {User} course @param {string[]} labs */
export function listLabs(course, labs) {
  const sessions = [{ id: "session-1", title: "Labs", labs }];
  const file = { apiVersion: "labkit.dev/v1", kind: "Course", id: "waits", title: "Waits", sessions };
  writeFileSync(join(course.folder, "course.yaml"), JSON.stringify(file));
}

/** @param {User} user A terminal outside of any course. */
async function builtInLabs(user) {
  /** @type {{ labs: { name: string }[] }} */
  const { labs } = JSON.parse(await user.run("--json"));
  return labs.map(({ name }) => name);
}
