// The text editor: CodeMirror, set up for manifests and programs. Its colors are in workbench.css.

import { t } from "../book/messages.js";
import * as cm from "./vendor/codemirror.js";

/** The words of CodeMirror's search panel. */
const PHRASES = {
  Find: t("Find"),
  Replace: t("Replace"),
  next: t("next"),
  previous: t("previous"),
  all: t("all"),
  "match case": t("match case"),
  regexp: t("regexp"),
  "by word": t("by word"),
  replace: t("replace"),
  "replace all": t("replace all"),
  close: t("close"),
};

/** @param {string} file */
export const isScript = (file) => file.endsWith(".js");

/** @param {string} file */
function languageOf(file) {
  if (isScript(file) || file.endsWith(".d.ts")) {
    const dialect = isScript(file) ? "" : "ts";
    return [
      cm.javascriptLanguage.configure({ dialect }),
      cm.bracketMatching(),
      cm.indentOnInput(),
      cm.EditorView.lineWrapping,
    ];
  }
  return /\.(ya?ml|json|conf)$|config$/.test(file) ? cm.yaml() : [];
}

/**
 * Creates an editor. Tab indents, and Escape followed by Tab moves the focus.
 * @param {object} options
 * @param {string} options.file
 * @param {string} options.text
 * @param {(text: string) => void} options.onChange
 * @param {() => void} options.onSave
 * @param {import("@codemirror/state").Extension} [options.keys] Takes precedence over the usual keys.
 */
export function createEditor({ file, text, onChange, onSave, keys = [] }) {
  const run = () => {
    onSave();
    return true;
  };
  const extensions = [
    keys,
    cm.lineNumbers(),
    cm.highlightActiveLine(),
    cm.highlightSpecialChars(),
    cm.history(),
    cm.search({ top: true }),
    languageOf(file),
    cm.syntaxHighlighting(cm.classHighlighter),
    cm.keymap.of([
      { key: "Mod-s", run },
      cm.indentWithTab,
      ...cm.defaultKeymap,
      ...cm.historyKeymap,
      ...cm.searchKeymap,
    ]),
    cm.EditorState.phrases.of(PHRASES),
    cm.EditorView.darkTheme.of(true),
    cm.EditorView.contentAttributes.of({ "aria-label": file, tabindex: "0" }),
    cm.EditorView.updateListener.of((update) => update.docChanged && onChange(update.state.doc.toString())),
  ];
  return new cm.EditorView({ doc: text, extensions });
}
