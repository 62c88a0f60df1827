// The rubric of a question. An edit of an item is saved when its field is left, and changes every mark that has the item.

import { plural, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { askToChoose, button } from "../../lab/controls.js";
import { numberInput } from "../fields.js";
import { form, setText, showFailure } from "../parts.js";

/** @import { Question, RubricItem } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/**
 * @typedef {object} Answers The answers that the rubric applies to.
 * @property {(name: string) => number} countWith How many have an item.
 * @property {() => number} countFound How many the search has found. Without a search, there are none.
 * @property {(name: string) => Promise<void>} giveToFound
 */

/** @param {number} points */
export const signed = (points) => (points > 0 ? `+${points}` : `${points}`.replace("-", "−"));

/** @param {Question} question @param {number} points @param {string} label */
const pointsInput = ({ pointsMax }, points, label) =>
  numberInput(points, { min: `${-pointsMax}`, max: `${pointsMax}`, required: "", "aria-label": label });

/** @param {string} label */
const textInput = (label) =>
  element("input", { required: "", maxlength: "500", placeholder: label, "aria-label": label });

export class RubricPanel {
  element;
  #staff;
  #answers;
  #list = element("ul", {});
  /** The rows stay, so that nothing that is being typed is lost. @type {Map<string, ItemRow>} */
  #rows = new Map();

  /** @param {Staff} staff @param {Question} question @param {Answers} answers */
  constructor(staff, question, answers) {
    this.#staff = staff;
    this.#answers = answers;
    const points = pointsInput(question, -1, t("Points of the new item"));
    const text = textInput(t("New item, as students read it"));
    const add = async () => {
      const item = { name: "", text: text.value.trim(), points: points.valueAsNumber };
      await staff.post("item", { lab: question.lab, question: question.question, seen: null, item });
      text.value = "";
    };
    const rule = t("Items count from {pointsMax}, or from the points that you enter. A change applies to everybody.", {
      pointsMax: question.pointsMax,
    });
    this.element = element(
      "aside",
      { class: "term-rubric", "aria-label": t("Rubric") },
      element("h3", {}, t("Rubric")),
      element("p", { class: "muted" }, rule),
      this.#list,
      form([points, text], t("Add"), add, ""),
    );
  }

  /** @param {Question} question */
  update(question) {
    const shown = question.rubric.map((item) => {
      const row = this.#rows.get(item.name) ?? new ItemRow(this.#staff, question, item, this.#answers);
      this.#rows.set(item.name, row);
      row.update(item);
      return row.element;
    });
    for (const row of [...this.#list.children]) if (!shown.some((own) => own === row)) row.remove();
    this.#list.append(...shown.filter((row) => row.parentNode !== this.#list));
  }
}

class ItemRow {
  element;
  #staff;
  #question;
  #answers;
  /** The item that the server had when the fields were last filled in. */
  #seen;
  #latest;
  #points;
  #text = textInput(t("What students read"));
  #count = element("small", {});
  #give;

  /** @param {Staff} staff @param {Question} question @param {RubricItem} item @param {Answers} answers */
  constructor(staff, question, item, answers) {
    this.#staff = staff;
    this.#question = question;
    this.#answers = answers;
    this.#seen = item;
    this.#latest = item;
    this.#points = pointsInput(question, item.points, t("Points"));
    this.#give = button("", () => answers.giveToFound(item.name).catch(showFailure), "small");
    const remove = button(t("Delete the item"), () => this.#delete().catch(showFailure), "small quiet icon", "close");
    const fields = element("form", {}, this.#points, this.#text, remove);
    fields.addEventListener("change", () => fields.reportValidity() && this.#save().catch(showFailure));
    this.element = element("li", {}, fields, element("div", {}, this.#count, this.#give));
  }

  /** @param {RubricItem} item */
  update(item) {
    const [count, found] = [this.#answers.countWith(item.name), this.#answers.countFound()];
    setText(this.#count, plural("{count} answer has it", "{count} answers have it", count));
    setText(this.#give, t("Give it to those found ({count})", { count: found }));
    this.#give.hidden = found === 0;
    this.#latest = item;
    if (this.element.querySelector("input:focus")) return;
    this.#seen = item;
    this.#points.value = `${item.points}`;
    this.#text.value = item.text;
  }

  /** @param {RubricItem | null} item */
  async #replace(item) {
    const { lab, question } = this.#question;
    const seen = this.#seen;
    this.#seen = item ?? seen;
    try {
      await this.#staff.post("item", { lab, question, seen, item });
    } catch (error) {
      this.#seen = this.#latest;
      throw error;
    }
  }

  #save() {
    return this.#replace({ name: this.#seen.name, text: this.#text.value.trim(), points: this.#points.valueAsNumber });
  }

  async #delete() {
    const count = this.#answers.countWith(this.#seen.name);
    const effect = [this.#seen.text, plural("{count} answer has it", "{count} answers have it", count)];
    const choices = [{ value: true, label: t("Delete the item") }];
    if (count === 0 || (await askToChoose(t("Delete the item"), effect, choices, t("Cancel"))))
      await this.#replace(null);
  }
}
