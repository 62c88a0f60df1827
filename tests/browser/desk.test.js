// The desk as a page, with the keyboard alone: from `labkit grade --desk`, and on the wall.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { launch } from "./browser.js";
import { serveClass } from "./class-server.js";
import { findings } from "./findings.js";
import { labkit } from "./site.js";

const MODEL = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\ndata:\n  tea: '4'\n";
const MARKUP = "<img src=x onerror=alert(1)>";

const folder = await mkdtemp(join(tmpdir(), "labkit-desk-"));
/** @param {string} home */
const optionsIn = (home) => ({ cwd: home, env: { ...process.env, HOME: home } });
const browser = await launch();
after(() => Promise.all([browser.close(), rm(folder, { recursive: true })]));

/** @param {string} home @param {string[]} words */
const runIn = (home, ...words) => promisify(execFile)(labkit, words, optionsIn(home));

const newPage = () => browser.newPage({ viewport: { width: 1366, height: 657 } });

before(async () => {
  await writeFile(join(folder, "model.yaml"), MODEL);
  const cluster = "{etcd: {members: 1}, apiServer: {}}";
  await runIn(folder, "new", "lab", "menu", "--solution", "model.yaml", "--cluster", cluster);
  await cp(join(folder, "menu"), join(folder, "course/menu"), { recursive: true });
  const sessions = "[{id: one, title: One, labs: [menu]}]";
  const course = `{apiVersion: labkit.dev/v1, kind: Course, title: Small, sessions: ${sessions}}`;
  await writeFile(join(folder, "course/course.yaml"), course);
  const works = { a: MODEL.replace("4", MARKUP), b: MODEL.replace("menu", "list"), c: MODEL };
  for (const [student, work] of Object.entries(works)) {
    await mkdir(join(folder, "class", student), { recursive: true });
    await writeFile(join(folder, "class", student, "menu.yaml"), work);
  }
});

test("a few keys grade a class, and a student's markup stays text", async (context) => {
  const grader = spawn(labkit, ["grade", "./menu", "class", "--out", "out", "--desk"], optionsIn(folder));
  context.after(() => grader.kill());
  const ended = once(grader, "close");
  let printed = "";
  grader.stdout.on("data", (text) => {
    printed += text;
  });
  while (!/http:\S+\n/.test(printed)) await once(grader.stdout, "data");
  const address = new URL(printed.match(/http:\S+/)?.[0] ?? "");
  assert.equal((await fetch(new URL("/guess/", address))).status, 403);

  const page = await newPage();
  await page.goto(address.href);
  assert.equal(await page.locator(".marked code").innerText(), `  tea: '${MARKUP}'`);
  assert.equal(await page.locator("img").count(), 0);
  assert.deepEqual(await findings(page), []);

  // A mark by hand leaves the differences as they are marked.
  await page.keyboard.press("1");
  await page.keyboard.press("m");
  await page.keyboard.type(`No README ${MARKUP}\n`);
  await page.getByRole("button", { name: /No README/, pressed: true }).waitFor();
  await page.keyboard.press("a");
  await page.getByRole("button", { name: /No README/, pressed: false }).waitFor();
  await page.keyboard.press("w");
  await page.getByText("New check: ConfigMap has data.tea: 4").waitFor();
  await page.keyboard.press("r");
  await page.getByText("All grades are final").waitFor();
  assert.deepEqual(await findings(page), []);

  await page.getByRole("button", { name: "c: right" }).press("Enter");
  await page.getByRole("button", { name: "All 2" }).waitFor();
  await page.keyboard.press("Shift+A");
  await page.getByRole("button", { name: "b: wrong" }).waitFor();
  await page.getByRole("button", { name: "Edit" }).press("Enter");
  assert.deepEqual(await findings(page), []);
  await page.keyboard.press("Control+A");
  await page.keyboard.type("-0.5\n");
  await page.locator(".score", { hasText: "−0.5" }).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  assert.deepEqual(await findings(page), []);
  await page.getByRole("button", { name: "Finish" }).click();
  await page.getByText("The desk is closed").waitFor();

  assert.deepEqual(await ended, [0, null]);
  assert.match(printed, /a +1\/2.*\n.*b +2\/2/);
  assert.match(printed, /b +1.5\/2.*\n.*c +1.5\/2/);
  assert.match(await readFile(join(folder, "menu/lab.yaml"), "utf8"), /id: configmap-data-tea/);
});

test("the wall opens the desk, and shows the grades that follow", async (context) => {
  const room = await serveClass({ course: join(folder, "course"), engine: null });
  context.after(room.close);
  for (const student of ["a", "b", "c"]) {
    const laptop = join(folder, "class", student);
    const runThere = (/** @type {string[]} */ ...words) => runIn(laptop, ...words);
    await runThere("join", room.join, "--name", student);
    await runThere("start", "menu", "--course", "small");
    await runThere("kubectl", "apply", "-f", "menu.yaml").finally(() => runThere("stop"));
    await runThere("join");
  }
  await room.ask(room.wall, "GET", "staff/gradebook.csv");

  const page = await newPage();
  await page.goto(room.wall);
  await page.getByRole("button", { name: /^To review/ }).click();
  await page.getByRole("button", { name: "Open the desk" }).click();
  const desk = page.frameLocator("iframe");
  await desk.locator(".lines").getByText(MARKUP).waitFor();
  assert.equal(await desk.locator("img").count(), 0);
  await page.keyboard.press("1");
  await page.keyboard.press("w");
  await desk.getByText("New check: ConfigMap has data.tea: 4").waitFor();
  await page.keyboard.press("r");
  await desk.getByText("All grades are final").waitFor();
  await desk.getByRole("button", { name: "Finish" }).click();
  await page.getByRole("button", { name: "Grades" }).click();
  await page.getByRole("row", { name: /^a 50%/ }).waitFor();
});
