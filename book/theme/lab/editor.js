// The text editor: CodeMirror, set up for manifests. Its colors are in workbench.css.

import { language } from "../book/page.js";
import * as cm from "./vendor/codemirror.js";

const KOREAN = {
  Find: "찾기",
  Replace: "바꿀 내용",
  next: "다음",
  previous: "이전",
  all: "모두",
  "match case": "대소문자 구분",
  regexp: "정규식",
  "by word": "단어 단위",
  replace: "바꾸기",
  "replace all": "모두 바꾸기",
  close: "닫기",
};

/**
 * Creates an editor. Tab indents, and Escape followed by Tab moves the focus.
 * @param {{ file: string, text: string, onChange(text: string): void, onSave(): void }} options
 */
export function createEditor({ file, text, onChange, onSave }) {
  const run = () => {
    onSave();
    return true;
  };
  const extensions = [
    cm.lineNumbers(),
    cm.highlightActiveLine(),
    cm.highlightSpecialChars(),
    cm.history(),
    cm.search({ top: true }),
    /\.(ya?ml|json|conf)$|config$/.test(file) ? cm.yaml() : [],
    cm.syntaxHighlighting(cm.classHighlighter),
    cm.keymap.of([
      { key: "Mod-s", run },
      cm.indentWithTab,
      ...cm.defaultKeymap,
      ...cm.historyKeymap,
      ...cm.searchKeymap,
    ]),
    cm.EditorState.phrases.of(language === "ko" ? KOREAN : {}),
    cm.EditorView.darkTheme.of(true),
    cm.EditorView.contentAttributes.of({ "aria-label": file, tabindex: "0" }),
    cm.EditorView.updateListener.of((update) => update.docChanged && onChange(update.state.doc.toString())),
  ];
  return new cm.EditorView({ doc: text, extensions });
}
