// Opens a tab for each file that `vi`, `nano` or `kubectl edit` wants edited. The program waits until the tab is closed.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button } from "./controls.js";
import { createEditor } from "./editor.js";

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

  session.on("edit", ({ id, file, text }) => {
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
    const editor = createEditor({ file, text, onChange, onSave: save });
    const saveButton = button(t("Save and close"), save, "small primary");
    saveButton.title = "Ctrl+S";
    const discardButton = button(t("Discard"), () => finish(null), "small quiet");
    const bar = element(
      "div",
      { class: "lab-editor-bar" },
      element("span", { class: "path" }, file),
      discardButton,
      saveButton,
    );
    /** @type {Pane} */
    const pane = {
      title: name,
      icon: "file",
      element: element("div", { class: "lab-editor" }, bar, editor.dom),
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
