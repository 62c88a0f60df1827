// Plays the lab of `labkit new course` in a book that `labkit book serve` serves, and prints the submission.
// engine/cli/tests/it/book.rs runs it with the address that the command has printed.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { launch } from "./browser.js";
import { waitUntilStored } from "./stored.js";
import { Student } from "./student.js";

const address = process.argv[2];
const browser = await launch();
const page = await browser.newPage();
const student = new Student(page);

async function start() {
  await page.goto(address);
  await page.waitForURL(/\/en\//);
  await page.goto(new URL("en/labs/two-replicas/index.html", address).href);
  await student.sees(".lab-start button", "Start the lab");
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  assert.deepEqual(
    loaded.filter((url) => /vendor|workbench/.test(url)),
    [],
    "the libraries load only on demand",
  );
  await page.locator("details.fold > summary").click();
  await student.click(student.command("kubectl create deployment"));
  await student.run();
  await student.reads("deployment.apps/web created");
  await student.click(student.command("labkit clock"));
  await student.run();
  await student.sees(".lab-points", "6 / 10");
}

async function aCommandIsUndone() {
  await student.run("kubectl scale deployment web --replicas=7");
  await student.restart(() => student.press(/^Undo: kubectl scale/));
  await student.reads(/^Undid.* kubectl scale/);
  await student.sees(".lab-points", "6 / 10");
  await student.press("History");
  await student.sees(".lab-attempts button", /--replicas=7.*Undone/);
  await page.keyboard.press("Escape");
  await page.locator(".xterm").click();
}

async function markupStaysText() {
  const markup = "<img src=x>";
  await student.run(`echo 'a: ${markup}' | tee '${markup}.yaml'`);
  await student.reads(/^a: <img src=x>/);
  await student.run(`kubectl set image deployment/web nginx='${markup}'`);
  await student.sees(".lab-panel .finding .found", markup);
  assert.equal(await page.locator(":is(.lab-panel, .lab-bench) img").count(), 0);
  await student.click(page.locator(".lab-panel .finding .lab-command").first());
  await student.reads(/# kubectl (get|describe|logs) /);
  await page.keyboard.press("Control+c");
  await student.waitForPrompt();
  await student.restart(() => student.press(/^Undo: kubectl set image/));
  await page.getByRole("tab", { name: "Files" }).click();
  await student.sees(".cm-line", markup);
  await student.sees(".lab-editor select", markup);
  assert.equal(await page.locator(".lab-bench img").count(), 0);
  await page.getByRole("tab", { name: "Terminal 1" }).click();
}

async function filesKeepTheirBytes() {
  const buffer = Buffer.from(Array.from({ length: 2 ** 20 }, (_, index) => index % 251));
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), student.press("Upload files")]);
  await chooser.setFiles([
    { name: "large", mimeType: "text/plain", buffer: Buffer.alloc(2 ** 20 + 1) },
    { name: "자료.bin".normalize("NFD"), mimeType: "text/plain", buffer },
  ]);
  await student.sees(".lab-notice", "large exceeds the limit of 1 MiB");
  await student.sees(".lab-empty", "자료.bin is not a text file");
  await student.press("Rename the file");
  await page.getByLabel("File name").fill("new/data");
  await student.press("Rename");
  await student.sees(".lab-empty", "new/data is not a text file");
  const [download] = await Promise.all([page.waitForEvent("download"), student.press("Download the file")]);
  assert.ok(buffer.equals(await readFile(await download.path())));
  await student.press("Delete the file");
  await student.press("Delete");
  await student.sees(".cm-line", "<img");
  await page.getByRole("tab", { name: "Terminal 1" }).click();
  await student.run("echo files: $(ls new | wc -l) | tee *.yaml");
  await student.sees(".cm-line", "files: 0");
}

async function endlessOutputCanBeInterrupted() {
  await student.enter("while true; do seq 1000; done");
  await student.reads(/^\d+\s*$/);
  await student.pressInTask("Hint");
  await student.sees(".lab-hints", /No more hints|There are no hints/);
  await page.getByRole("tab", { name: "Terminal 1" }).click();
  await page.keyboard.press("Control+c");
  await student.waitForPrompt();
}

async function viWritesAndQuits() {
  for (const [text, end] of [
    ["kept", ":wq"],
    ["lost", ":q!"],
  ]) {
    await student.enter("vi by-vi.txt");
    await student.sees(".cm-vim-panel", "NORMAL");
    await page.keyboard.type(`A${text}`);
    await page.keyboard.press("Escape");
    await page.keyboard.type(`${end}\n`);
    await student.waitForPrompt();
  }
  await student.run("tr a-z A-Z < by-vi.txt | xargs printf '<%s>\\n'");
  await student.reads("<KEPT>");
}

async function anInterruptedEditSurvivesAReload() {
  await student.enter("vi notes.txt");
  await page.locator(".cm-content:focus").waitFor();
  await student.sees(".cm-vim-panel", "NORMAL");
  await page.keyboard.press("i");
  await page.keyboard.insertText("메모");
  await student.sees(".cm-line", "메모");
  await page.reload();
  await student.sees(".lab-notice", "~/unsaved-notes.txt");
  await student.sees(".lab-points", "6 / 10");
  await student.waitForPrompt();
  await student.run("cat unsaved-notes.txt");
  await student.reads("메모");
}

async function todayShowsTheWorkOnDisk() {
  await page.evaluate(() => {
    for (const key of Object.keys(localStorage)) if (key.startsWith("labkit-progress")) localStorage.removeItem(key);
    // The results of a practice exam. book.rs looks for them in the record.
    const seen = { "q-missed": { isFull: false, at: Date.now() }, "drill-7": { isFull: true, at: Date.now() } };
    localStorage.setItem("labkit:/:practice-exam-seen", JSON.stringify(seen));
  });
  await page.goto(new URL("en/students/my-work.html", address).href);
  await student.sees(".today-topics", "Needs work");
  await student.sees(".for-review", "tomorrow");
  await page.getByText("All labs", { exact: true }).click();
  await student.sees(".session li", "10 / 10");
  assert.doesNotMatch(await page.locator("main").innerText(), /browser/);
}

async function thePlaygroundSurvivesAReload() {
  await student.start(new URL("en/playground.html", address).href);
  await student.run("kubectl create namespace kept");
  await waitUntilStored(page, /namespace kept/);
  await page.reload();
  await student.waitForPrompt();
  await student.run("kubectl get namespaces");
  await student.reads(/^kept +Active/);
}

try {
  await start();
  await aCommandIsUndone();
  await markupStaysText();
  await filesKeepTheirBytes();
  await endlessOutputCanBeInterrupted();
  await viWritesAndQuits();
  await anInterruptedEditSurvivesAReload();
  await page.locator(".lab-answer select").selectOption("kube-controller-manager");
  await student.press("Answer");
  await student.sees(".lab-points", "10 / 10");
  process.stdout.write(await student.submit());
  await todayShowsTheWorkOnDisk();
  await thePlaygroundSurvivesAReload();
  assert.deepEqual(student.errors, []);
} catch (error) {
  console.error(await page.locator("body").innerText(), student.errors);
  throw error;
} finally {
  await browser.close();
}
