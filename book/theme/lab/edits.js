// Opens a tab for each file that `vi`, `nano` or `kubectl edit` wants edited. The program waits until the tab is closed.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button } from "./controls.js";
import { createEditor } from "./editor.js";
import { prefer, preference } from "./preferences.js";
import * as cm from "./vendor/codemirror.js";

/** @import { Drafts } from "./drafts.js" */
/** @import { Panes } from "./panes.js" */
/** @import { Session } from "./session.js" */
/** @import { Pane } from "./tabs.js" */

/** @param {Session} session @param {Panes} panes @param {Drafts} drafts */
export function serveEdits(session, panes, drafts) {
  /** Closes each open edit and keeps its text. @type {Map<number, () => void>} */
  const interrupts = new Map();
  session.on("editCancelled", ({ id }) => interrupts.get(id)?.());
  session.on("interrupted", () => {
    for (const interrupt of interrupts.values()) interrupt();
  });

  session.on("edit", ({ id, program, file, text }) => {
    const name = file.slice(file.lastIndexOf("/") + 1);
    const draft = `unsaved-${name}`;
    const remove = () => {
      interrupts.delete(id);
      panes.remove(pane);
      editor.destroy();
    };
    const finish = (/** @type {string | null} */ text) => {
      session.send({ type: "edited", id, text });
      drafts.delete(draft);
      remove();
    };
    const save = () => finish(editor.state.doc.toString());
    const onChange = (/** @type {string} */ text) => drafts.set(draft, { text, isHeld: true });
    const keys = new cm.Compartment();
    const editor = createEditor({ file, text, onChange, onSave: save, keys: keys.of([]) });
    const saveButton = button(t("Save and close"), save, "small primary");
    saveButton.title = "Ctrl+S";
    /** The result of the last `:w`. @type {string | null} */
    let written = null;
    let clean = editor.state.doc;
    const quit = () => finish(written);
    const write = () => {
      if (editor.state.doc.eq(clean)) return;
      clean = editor.state.doc;
      written = clean.toString().replace(/[^\n]$/, "$&\n");
    };
    const isModified = () => !editor.state.doc.eq(clean);
    const vi = ["vi", "vim"].includes(program) ? offerViKeys(editor, keys, { isModified, write, quit }) : undefined;
    const discardButton = button(t("Discard"), quit, "small quiet");
    const bar = element(
      "div",
      { class: "lab-editor-bar" },
      element("span", { class: "path" }, file),
      vi?.toggle ?? "",
      discardButton,
      saveButton,
    );
    /** @type {Pane} */
    const pane = {
      title: name,
      icon: "file",
      element: element("div", { class: "lab-editor" }, bar, editor.dom, vi?.hint ?? ""),
      focus: () => editor.focus(),
      close() {
        session.send({ type: "edited", id, text: null });
        interrupts.get(id)?.();
      },
    };
    interrupts.set(id, () => {
      drafts.release(draft);
      remove();
    });
    panes.add(pane, "active");
    panes.select(pane);
  });
}

/**
 * Gives an editor the keys of vi, unless the reader has switched them off. Returns the switch, and a line of help.
 * @param {cm.EditorView} editor @param {cm.Compartment} keys @param {import("./vi.js").EditedFile} file
 */
function offerViKeys(editor, keys, file) {
  const help = t(
    "Press i to type, and Esc to stop. Then :wq saves and closes, and :q! discards. New to vi? Switch off “vi keys”.",
  );
  const hint = element("p", { class: "lab-editor-hint" }, help);
  const toggle = button(
    t("vi keys"),
    () => {
      prefer("vi-keys", hint.hidden ? null : "off");
      use(Boolean(hint.hidden));
      editor.focus();
    },
    "small",
  );
  const use = async (/** @type {boolean} */ isOn) => {
    hint.hidden = !isOn;
    toggle.setAttribute("aria-pressed", `${isOn}`);
    // Until the module has arrived, commands must not end up in the text.
    editor.dispatch({ effects: keys.reconfigure(cm.EditorState.readOnly.of(isOn)) });
    if (!isOn) return;
    const module = await import("./vi.js").catch(() => undefined);
    if (!module) use(false);
    else if (!hint.hidden) editor.dispatch({ effects: keys.reconfigure(module.viKeys(editor, file)) });
  };
  use(preference("vi-keys") !== "off");
  return { toggle, hint };
}
