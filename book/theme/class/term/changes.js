// Who has changed what, the latest first.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { withId } from "../fields.js";
import { formatTime } from "../parts.js";
import { Table, timeCell, toolbar } from "./table.js";

/** @param {import("../staff.js").Staff} staff @returns {import("./pages.js").Page} */
export function changesPage(staff) {
  const table = new Table(t("Nothing has been changed yet."));
  const load = async () => {
    const rows = (await staff.ask("changes", {})).map(({ at, by, what, student, lab }) => {
      const texts = [localized(by), student ? withId(student) : "", lab ? staff.titleOf(lab) : "", localized(what)];
      return { text: [formatTime(at), ...texts].join(" "), cells: () => [timeCell(at), ...texts] };
    });
    table.show(
      () => [t("Time"), t("By", { context: "author" }), t("Student"), t("Lab"), t("Change", { context: "noun" })],
      rows,
    );
  };
  return { element: element("div", {}, toolbar(table.search), table.element), load };
}
