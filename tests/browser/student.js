// Uses the page of a lab as a student would: with the mouse and the keyboard.

import { readFile } from "node:fs/promises";
import { TIMEOUT_MS } from "./browser.js";

export class Student {
  /** Exceptions that the page did not catch. @type {Error[]} */
  errors = [];

  /** @param {import("playwright-core").Page} page */
  constructor(page) {
    this.page = page;
    page.setDefaultTimeout(TIMEOUT_MS);
    page.on("pageerror", (error) => this.errors.push(error));
  }

  /** @param {string} url */
  async start(url) {
    await this.page.goto(url);
    await this.page.locator(".lab-start > button, .invitation > button").click();
    await this.page.locator("[role=tab][data-state=prompt]").waitFor({ state: "attached" });
    // A narrow window opens on the text.
    const toWorkbench = this.page.locator(".lowered .lab-switch");
    if (await toWorkbench.isVisible()) await toWorkbench.click();
    await this.waitForPrompt();
  }

  waitForPrompt() {
    return this.page.locator(".lab-bar:not([inert]) [aria-selected=true][data-state=prompt]").waitFor();
  }

  /** Waits until an action has restarted the lab. @param {() => Promise<unknown>} action */
  async restart(action) {
    const cover = await this.page.locator(".lab-cover").evaluateHandle((/** @type {HTMLElement} */ cover) => {
      const state = { wasLifted: false };
      new MutationObserver(() => Object.assign(state, { wasLifted: cover.hidden })).observe(cover, {
        attributeFilter: ["hidden"],
      });
      return state;
    });
    await action();
    await this.page.waitForFunction((state) => state.wasLifted, cover);
    await this.waitForPrompt();
  }

  /** Waits until an element contains a text. @param {string} selector @param {string | RegExp} hasText */
  sees(selector, hasText) {
    return this.page.locator(`${selector} >> visible=true`).filter({ hasText }).first().waitFor();
  }

  /** Waits until a row of the terminal contains a text. @param {string | RegExp} text */
  async reads(text) {
    try {
      await this.sees(".xterm-rows > div", text);
    } catch (cause) {
      const screens = await this.page.locator(".xterm-rows").allInnerTexts();
      throw new Error(`no terminal shows ${text}:\n${screens.join("\n")}`, { cause });
    }
  }

  /** @param {string} text */
  paste(text) {
    return this.page.evaluate((text) => {
      const event = new Event("paste", { bubbles: true, cancelable: true });
      document.activeElement?.dispatchEvent(Object.assign(event, { clipboardData: { getData: () => text } }));
    }, text);
  }

  /** Completes the command line, and presses Enter. */
  async enter(rest = "") {
    if (rest) await this.paste(rest);
    await this.page.keyboard.press("Enter");
  }

  /** Like `enter`, but waits until the command has ended. */
  async run(rest = "") {
    await this.enter(rest);
    await this.waitForPrompt();
  }

  /** Clicks a command in the text, and waits until a terminal has it. @param {import("playwright-core").Locator} button */
  async click(button) {
    await button.click();
    await this.page.locator(".xterm-helper-textarea:focus").waitFor({ state: "attached" });
    await this.waitForPrompt();
  }

  /** Returns the button of the command that begins with a text. @param {string} start */
  command(start) {
    return this.page.locator(`.lab-insert[value^=${JSON.stringify(start)}]`).first();
  }

  /** @param {string | RegExp} name */
  press(name) {
    return this.page.getByRole("button", { name, exact: true }).click();
  }

  /** Presses a button at the end of the current task. The bar may have the same one. @param {string} name */
  pressInTask(name) {
    return this.page.locator(".lab-panel").getByRole("button", { name, exact: true }).click();
  }

  /** Waits until the current task is done, and opens the next one. */
  async openNextTask() {
    const card = await this.page.locator(".task[aria-current]").getAttribute("id");
    await this.page.locator(".lab-panel button.lab-onward").click();
    await this.page.locator(`[id="${card}"]:not([aria-current])`).waitFor();
  }

  /** Chooses an item of the menu "More". @param {string} name */
  async choose(name) {
    await this.page.locator(".lab-menu summary").last().click();
    await this.press(name);
  }

  /** Returns the text of the file that an action downloads. @param {() => Promise<unknown>} action */
  async download(action) {
    // Firefox saves the file, but does not report that to Playwright.
    if (this.page.context().browser()?.browserType().name() === "firefox") {
      await this.page.evaluate("URL.createObjectURL = (blob) => { window.offered = blob; return '#'; }");
      await action();
      return String(await this.page.evaluate("offered.text()"));
    }
    const [download] = await Promise.all([this.page.waitForEvent("download"), action()]);
    return readFile(await download.path(), "utf8");
  }

  async submit() {
    await this.press(/^(Submit|제출)$/);
    return this.download(() => this.press(/^(Download submission\.yaml|submission\.yaml 내려받기)$/));
  }
}
