// The button that gives up a drill or a question of a review, and shows its explanation.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { progressOf, recordProgress } from "../book/progress.js";
import { isDrill, isExercise } from "../engine/edition.js";
import { button, openDialog, prose } from "./controls.js";

/** @import { CheckResults } from "./protocol" */

export class GiveUp {
  /** @type {CheckResults | undefined} */
  #results;
  #session;
  #notices;

  /** @param {import("./session.js").Session} session @param {import("./notices.js").Notices} notices */
  constructor(session, notices) {
    this.#session = session;
    this.#notices = notices;
    this.button = button(t("Give up"), () => (this.#hasGivenUp() ? this.#explain() : this.#confirm()), "small quiet");
    this.button.hidden = true;
  }

  /** @param {CheckResults} results */
  update(results) {
    this.#results = results;
    this.button.hidden = !isExercise(results.lab) || results.currentTask === null || Boolean(results.exam);
    this.button.lastElementChild?.replaceChildren(this.#hasGivenUp() ? t("Explanation") : t("Give up"));
  }

  #hasGivenUp() {
    return this.#results?.gaveUp || progressOf(this.#results?.lab ?? "")?.gaveUp;
  }

  #confirm() {
    const text = isDrill(this.#results?.lab ?? "")
      ? t("You will see the causes. The drill counts as failed, even if you repair it afterwards.")
      : t("You will see the solution. The question returns in your review, even if you solve it afterwards.");
    const keep = button(t("Keep trying"), () => {});
    const show = button(t("Show the explanation"), () => this.#explain(), "primary");
    const choices = element("div", { class: "lab-actions" }, keep, show);
    const dialog = openDialog(t("Give up"), element("p", {}, text), choices);
    choices.addEventListener("click", ({ target }) => target !== choices && dialog.close());
  }

  #explain() {
    this.#notices.attempt(async () => {
      const explanation = localized(await this.#session.request({ verb: "giveUp" }));
      // No further results arrive while the clock is paused.
      if (this.#results) {
        recordProgress(this.#results.lab, this.#results.points, this.#results.pointsMax, true);
        this.update(this.#results);
      }
      // An indented line is a command.
      const lines = explanation.split("\n").filter(Boolean);
      const rows = lines.map((line) =>
        line.startsWith("    ") ? element("pre", {}, line.trim()) : element("p", {}, ...prose(line)),
      );
      openDialog(t("Explanation"), ...rows).classList.add("drill-explanation");
    });
  }
}
