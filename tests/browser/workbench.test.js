// The panes of the workbench on a laptop, and its terminal under the key events of WebKit.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch, serveFolder } from "./browser.js";
import { THOROUGH } from "./depth.js";
import { SITE } from "./site.js";
import { Student } from "./student.js";

const [browser, site] = await Promise.all([launch(), serveFolder(SITE)]);
const student = new Student(await browser.newPage({ viewport: { width: 1366, height: 657 } }));
const { page } = student;
after(() => {
  site.close();
  return browser.close();
});
await student.start(`${site.url}en/playground.html`);

const visibleTabs = () => page.locator("[role=tab][aria-selected=true]").allInnerTexts();
/** @param {string} selector */
const widthOf = (selector) => page.locator(selector).evaluate((found) => Math.round(found.clientWidth / 10) * 10);

test("Hangul arrives when the input method edits the field without composition events", async () => {
  await student.paste("printf %s, said:");
  await page.locator(".xterm textarea").evaluate((/** @type {HTMLTextAreaElement} */ field) => {
    // The last consonant of 갓 moves to the next syllable.
    for (const value of ["ㅎ", "하", "한", "한ㄱ", "한가", "한갓", "한가", "한가스", "한가스\u00a0"]) {
      const inputType = value.length > field.value.length ? "insertText" : "insertReplacementText";
      field.value = value;
      field.dispatchEvent(new InputEvent("input", { inputType, data: value.at(-1), bubbles: true }));
      for (const type of ["keydown", "keyup"]) field.dispatchEvent(new KeyboardEvent(type, { keyCode: 229 }));
    }
  });
  await page.keyboard.type("Ok");
  await student.run();
  await student.reads(/^said:한가스,Ok,\s*$/);
});

test("in screen reader mode, where keys also edit the field, each key arrives once", async () => {
  await student.choose("Screen reader mode");
  await page.keyboard.type("echo Once onlx");
  await page.keyboard.press("Backspace");
  await student.run("y");
  await student.reads(/^Once only\s*$/);
  await student.choose("Screen reader mode");
});

test("a command in the narrow text wraps between its words, not after a hyphen", async () => {
  const linesOfWords = await page
    .locator(".lab-command", { hasText: "--image=nginx" })
    .evaluate((command) => [...command.querySelectorAll(".word")].map((word) => word.getClientRects().length));
  assert.deepEqual(linesOfWords, [1, 1]);
});

test("a wide table stays whole when long prose follows it", async () => {
  await student.run("clear; printf 'a  b  %0120dend\\n' 1");
  await student.sees(".lab-viewport.wide", "a  b");
  await student.run("echo $(seq 101 140)");
  await student.reads(/^1[23]\d .*140\s*$/);
  await student.reads(/^a {2}b {2}\d+end/);
  await student.run("clear");
});

test("a watch keeps its table and its pane, and the next command gets another pane", async () => {
  assert.deepEqual(await visibleTabs(), ["Terminal 1", "Cluster"]);
  assert.ok((await page.locator(".xterm-rows > div").count()) >= 30);
  await student.enter("kubectl get nodes -o wide --watch");
  await student.reads(/^NAME .* CONTAINER-RUNTIME/);
  await student.click(page.locator(".lab-insert").first());
  assert.deepEqual(await visibleTabs(), ["Terminal 1", "Terminal 2", "Cluster"]);
  await page.getByRole("tab", { name: "Terminal 1" }).press("Delete");
  assert.deepEqual(await visibleTabs(), ["Terminal 2", "Cluster"]);
});

test(
  "dividers and tabs stay where the reader has put them, and so does the width of a released version",
  THOROUGH,
  async () => {
    await page.getByRole("separator", { name: "Size of the side pane" }).hover();
    await page.mouse.down();
    await page.mouse.move(1366 - 300, 300);
    await page.mouse.up();
    await page.getByRole("separator", { name: "Size of the side pane" }).press("ArrowLeft");
    assert.equal(await widthOf(".lab-picture"), 320);
    await page.getByRole("tab", { name: "Files" }).click();
    await student.press("Move this tab to another pane");
    await page.reload();
    await student.waitForPrompt();
    assert.deepEqual(await visibleTabs(), ["Terminal 1", "Files", "Cluster"]);
    assert.equal(await widthOf(".lab-picture"), 320);

    await student.choose("Reset the layout");
    assert.deepEqual(await visibleTabs(), ["Terminal 1", "Cluster"]);
    await page.evaluate(() => localStorage.setItem("labkit-workbench-width", "40"));
    await page.reload();
    await student.waitForPrompt();
    assert.equal(await widthOf(".lab-bench"), 550);
    assert.deepEqual(student.errors, []);
  },
);
