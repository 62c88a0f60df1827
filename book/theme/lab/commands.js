// Makes the commands in the text clickable. A code block holds commands if it has no language, or that of a shell.

import { SHELL, wholeWords } from "../book/code.js";
import { t } from "../book/messages.js";
import { element } from "../book/page.js";

const SCRIPT = `main pre > code${SHELL}`;

/** Whether a command without a here-document ends inside a quoted text. @param {string} command */
const hasOpenQuote = (command) =>
  !command.includes("<<") && /['"]/.test(command.replace(/\\.|'[^']*'|"(?:\\.|[^"\\])*"|(?:^|\s)#.*/g, ""));

/** Splits a script into commands. Each part keeps its line ends. @param {string} script */
function splitCommands(script) {
  /** @type {string[]} */
  const commands = [];
  /** The word that ends the open here-document. @type {string | undefined} */
  let delimiter;
  for (const line of script.split(/(?<=\n)/)) {
    const before = commands.at(-1) ?? "";
    const isContinued =
      /(\\|\||&&)\s*$/.test(before) ||
      hasOpenQuote(before) ||
      /^(\s+\S|(done|fi|esac|else|elif|then|do)\b|[})'"])/.test(line);
    commands.push(delimiter || isContinued ? (commands.pop() ?? "") + line : line);
    if (delimiter === undefined) delimiter = line.match(/(?<!<)<<-?\s*['"]?(\w+)/)?.[1];
    else if (line.trim() === delimiter) delimiter = undefined;
  }
  return commands;
}

/** Removes a comment in the margin, and the `...` that stands for the reader's answer. @param {string} command */
const toType = (command) =>
  command
    .trimEnd()
    .replace(/ {2,}# [^\n]*$/, "")
    .replace(/ \.\.\.$/, " ");

/** @param {string} command */
function insertButton(command) {
  const label = t("Put into the terminal");
  const text = toType(command);
  return element("button", {
    type: "button",
    class: "lab-insert",
    value: text,
    title: label,
    "aria-label": `${label}: ${text}`,
  });
}

/** A click on it has an effect after `enableCommands`. @param {string} command */
export const clickableCommand = (command) =>
  element("span", { class: "lab-command" }, insertButton(command), ...wholeWords(command));

/** @param {(command: string) => void} insert */
export function enableCommands(insert) {
  for (const code of document.querySelectorAll(SCRIPT)) {
    const rows = splitCommands(code.textContent ?? "").map((command) =>
      /^\s*(#|$)/.test(command) ? element("span", { class: "lab-comment" }, command) : clickableCommand(command),
    );
    code.replaceChildren(...rows);
  }
  for (const command of document.querySelectorAll("main pre .command")) {
    command.classList.add("lab-command");
    command.prepend(insertButton(command.textContent ?? ""));
  }
  // The highlighter replaces the elements of a block, and findings are redrawn, so the listener is outside them.
  document.addEventListener("click", ({ target }) => {
    // The commands of a task that has not begun are only for reading.
    if (!(target instanceof Element) || target.closest(".workbench .lab-later")) return;
    const button = target.closest(".lab-command")?.querySelector("button");
    // The reader may have clicked to select text.
    if (button && (target === button || getSelection()?.isCollapsed)) insert(button.value);
  });
}
