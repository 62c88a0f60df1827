// Messages to the reader, in a corner of the workbench. Warnings, and messages with an action, stay until dismissed.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, messageOf, prose } from "./controls.js";
import { Interrupted } from "./session.js";

const COUNT_MAX = 3;
const READING_TIME_MS = 8000;

export class Notices {
  element = element("div", { class: "lab-notices", role: "status" });

  /**
   * @param {string} text
   * @param {{ kind?: "warning" | "failed", action?: [label: string, run: () => unknown] }} [options]
   */
  show(text, { kind, action } = {}) {
    const notice = element("div", { class: `lab-notice ${kind ?? ""}` }, element("p", {}, ...prose(text)));
    const dismiss = () => notice.remove();
    if (action) {
      const [label, run] = action;
      notice.classList.add("has-action");
      notice.append(button(label, () => this.attempt(run).then(dismiss), "small"));
    }
    notice.append(button(t("Dismiss"), dismiss, "small quiet icon", "close"));
    for (const other of [...this.element.children]) {
      if (other.textContent === notice.textContent) other.remove();
    }
    // A notice with an action, such as the export of unsaved work, is never displaced.
    for (const other of [...this.element.children].slice(0, 1 - COUNT_MAX)) {
      if (!other.classList.contains("has-action")) other.remove();
    }
    this.element.append(notice);
    if (!kind && !action) setTimeout(dismiss, READING_TIME_MS);
    return notice;
  }

  /** Runs an action, and shows its error. @param {() => unknown} action */
  async attempt(action) {
    try {
      await action();
    } catch (error) {
      if (!(error instanceof Interrupted)) this.show(messageOf(error), { kind: "failed" });
    }
  }
}
