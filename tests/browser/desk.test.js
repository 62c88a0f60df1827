// The page of `labkit grade --desk`, with the keyboard alone.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { launch } from "./browser.js";
import { findings } from "./findings.js";
import { labkit } from "./site.js";

const MODEL = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\ndata:\n  tea: '4'\n";
const MARKUP = "<img src=x onerror=alert(1)>";

const folder = await mkdtemp(join(tmpdir(), "labkit-desk-"));
const options = { cwd: folder, env: { ...process.env, HOME: folder } };
const browser = await launch();
after(() => Promise.all([browser.close(), rm(folder, { recursive: true })]));

test("two keys grade a class, and a student's markup stays text", async (context) => {
  await writeFile(join(folder, "model.yaml"), MODEL);
  const cluster = "{etcd: {members: 1}, apiServer: {}}";
  await promisify(execFile)(labkit, ["new", "lab", "menu", "--solution", "model.yaml", "--cluster", cluster], options);
  for (const [student, work] of Object.entries({ a: MODEL.replace("4", MARKUP), b: MODEL.replace("menu", "list") })) {
    await mkdir(join(folder, "class", student), { recursive: true });
    await writeFile(join(folder, "class", student, "menu.yaml"), work);
  }
  const grader = spawn(labkit, ["grade", "./menu", "class", "--out", "out", "--desk"], options);
  context.after(() => grader.kill());
  const ended = once(grader, "close");
  let printed = "";
  grader.stdout.on("data", (text) => {
    printed += text;
  });
  while (!/http:\S+\n/.test(printed)) await once(grader.stdout, "data");
  const address = new URL(printed.match(/http:\S+/)?.[0] ?? "");
  assert.equal((await fetch(new URL("/guess/", address))).status, 403);

  const page = await browser.newPage({ viewport: { width: 1366, height: 657 } });
  await page.goto(address.href);
  assert.equal(await page.locator(".marked code").innerText(), `  tea: '${MARKUP}'`);
  assert.equal(await page.locator("img").count(), 0);
  assert.deepEqual(await findings(page), []);

  await page.keyboard.press("1");
  await page.keyboard.press("w");
  await page.getByText("New check: ConfigMap has data.tea: 4").waitFor();
  await page.waitForLoadState();
  await page.keyboard.press("r");
  await page.getByText("All grades are final").waitFor();
  assert.deepEqual(await findings(page), []);
  await page.getByRole("button", { name: "Finish" }).click();
  await page.getByText("The desk is closed").waitFor();

  assert.deepEqual(await ended, [0, null]);
  assert.match(printed, /a +1\/2.*\n.*b +2\/2/);
  assert.match(await readFile(join(folder, "menu/lab.yaml"), "utf8"), /id: configmap-data-tea/);
});
