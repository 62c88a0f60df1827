// Code blocks: colors, and a button that copies the commands without their prompts and output.

import { t } from "./messages.js";
import { element, icon, loadScript } from "./page.js";

/** A command of a terminal session: the prompt, and the line with its continuations. */
const COMMAND = /^\$ ((?:.*\\\n)*.*)/m;

export const SHELL = ":is(:not([class*=language-]), .language-sh, .language-bash, .language-shell)";

const COPY = "M9 9h11v11H9zM5 15H4V4h11v1";
const COPIED = "m5 12.5 4.5 4.5L19 7.5";

/**
 * Returns the commands of a terminal session, or the whole text of any other block.
 * @param {Element} code
 */
export function commandsOf(code) {
  const text = code.textContent ?? "";
  const commands = text.split(COMMAND).filter((_, index) => index % 2 === 1);
  return commands.length > 0 ? commands.join("\n") : text.trimEnd();
}

/** @param {Element} code */
function markCommands(code) {
  const parts = (code.textContent ?? "").split(COMMAND).flatMap((part, index) => {
    if (index % 2 === 0) return [part];
    const [, command = part, comment = ""] = part.match(/^(.*?)( {2,}# .*)$/) ?? [];
    return [element("span", { class: "prompt" }, "$ "), element("span", { class: "command" }, command), comment];
  });
  code.replaceChildren(...parts);
}

/**
 * Prevents line breaks at the hyphens of short words, where `--all` would look like `-- all`.
 * @param {string} text
 */
export function wholeWords(text) {
  return text
    .split(/(\S*-\S*)/)
    .map((part, index) => (index % 2 === 1 && part.length <= 24 ? element("span", { class: "word" }, part) : part));
}

/** @param {Element} code */
function keepWordsWhole(code) {
  const text = code.textContent ?? "";
  if (code.childElementCount === 0 && text.includes("-")) code.replaceChildren(...wholeWords(text));
}

/** @param {string} text */
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // A page that is served over plain HTTP has no clipboard API.
    const field = document.body.appendChild(element("textarea", { class: "visually-hidden" }, text));
    field.focus({ preventScroll: true });
    field.select();
    const isCopied = document.execCommand("copy");
    field.remove();
    return isCopied;
  }
}

/** @param {Element} code */
function copyButton(code) {
  const attributes = { type: "button", class: "button icon small clip-button", title: t("Copy") };
  const button = element("button", { ...attributes, "aria-live": "polite" }, icon(COPY));
  button.addEventListener("click", async () => {
    const isCopied = await copy(commandsOf(code));
    button.focus();
    if (!isCopied) return getSelection()?.selectAllChildren(code);
    button.replaceChildren(icon(COPIED), element("span", { class: "visually-hidden" }, t("Copied")));
    setTimeout(() => button.replaceChildren(icon(COPY)), 1500);
  });
  return button;
}

/**
 * Colors blocks with mdBook's copy of highlight.js, which most pages do not need.
 * @param {Element[]} blocks
 */
async function highlight(blocks) {
  await loadScript(new URL(document.documentElement.dataset.highlighter ?? "", location.href));
  /** @type {{highlightBlock(block: Element): void}} */
  const highlighter = Reflect.get(window, "hljs");
  for (const block of blocks) highlighter.highlightBlock(block);
}

export function enhanceCode() {
  for (const code of document.querySelectorAll("main :is(p, li, td) > code")) keepWordsWhole(code);
  const blocks = [...document.querySelectorAll("main pre > code")];
  for (const code of blocks) {
    // The prompts in a block of shell commands show that its other lines are output.
    if (code.matches(SHELL) && code.textContent?.trimStart().startsWith("$ ")) code.className = "language-console";
    if (code.matches(".language-console")) markCommands(code);
    code.parentElement?.classList.add("code");
    code.after(element("div", { class: "code-actions" }, copyButton(code)));
  }
  const colored = blocks.filter((code) => code.matches("[class*=language-]:not(.language-console, .language-text)"));
  if (colored.length > 0) highlight(colored).catch(console.error);
}
