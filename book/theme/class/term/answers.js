// Marks the written answers to one question at a time. A mark is saved when its field is left.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, messageOf, prose } from "../../lab/controls.js";
import { statusOf } from "../api.js";
import { choice, labelled, numberInput, numberOf, withId } from "../fields.js";
import { redraw, setText, showFailure } from "../parts.js";
import { toolbar } from "./table.js";

/** @import { Marking, Question, WrittenAnswer } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Question} question */
const idOf = ({ lab, question }) => `${lab}/${question}`;

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function answersPage(staff) {
  const select = choice(t("Question"), []);
  const progress = element("span", { class: "muted", role: "status" });
  const heading = element("h2", {});
  const list = element("ol", { class: "term-answers" });
  /** The cards stay, so that nothing that is being typed is lost. @type {Map<string, Card>} */
  const cards = new Map();
  const showQuestion = async (/** @type {Question} */ question) => {
    const answers = await staff.ask("answers", question);
    if (select.value !== idOf(question)) return;
    redraw(heading, ...prose(localized(question.title)));
    setText(
      progress,
      t("{marked} of {count} marked", { marked: question.answers - question.unmarked, count: question.answers }),
    );
    const shown = answers.map((answer) => {
      const card = cards.get(answer.key) ?? new Card(staff, question, answer);
      cards.set(answer.key, card);
      card.update(answer);
      return card.element;
    });
    for (const card of [...list.children]) if (!shown.some((own) => own === card)) card.remove();
    list.append(...shown.filter((card) => card.parentNode !== list));
  };
  const load = async () => {
    const questions = await staff.ask("questions", {});
    const chosen =
      questions.find((one) => idOf(one) === select.value) ??
      questions.find(({ unmarked }) => unmarked > 0) ??
      questions[0];
    const label = (/** @type {Question} */ { lab, title }) =>
      `${staff.titleOf(lab)}: ${localized(title).replaceAll("`", "")}`;
    redraw(select, ...questions.map((question) => element("option", { value: idOf(question) }, label(question))));
    controls.hidden = !chosen;
    if (!chosen) return setText(heading, t("There are no written answers to mark."));
    select.value = idOf(chosen);
    await showQuestion(chosen);
  };
  select.addEventListener("change", () => load().catch(showFailure));
  const next = button(t("Next without points"), () => focusUnmarked(list.firstElementChild));
  const controls = toolbar(select, progress, next);
  return { element: element("div", {}, controls, heading, list), load };
}

/** Puts the cursor into the first empty field for points, from this card on. @param {Element | null} card */
function focusUnmarked(card) {
  for (; card; card = card.nextElementSibling) {
    const points = card.querySelector("input");
    if (points?.value !== "") continue;
    card.scrollIntoView({ block: "center" });
    return points.focus({ preventScroll: true });
  }
}

class Card {
  element;
  #staff;
  #question;
  #key;
  /** The marking that the server had when the fields were last filled in. */
  #seen;
  #isEdited = false;
  #saving = Promise.resolve();
  #names = element("small", {});
  #points;
  #comment = element("textarea", { rows: "2", maxlength: "5000" });
  #state = element("p", { role: "status" });

  /** @param {Staff} staff @param {Question} question @param {WrittenAnswer} answer */
  constructor(staff, question, { key, text, marking, earlier }) {
    this.#staff = staff;
    this.#question = question;
    this.#key = key;
    this.#seen = marking;
    this.#points = numberInput(null, { max: `${question.pointsMax}` });
    const fields = element(
      "form",
      {},
      labelled(t("Points out of {pointsMax}", { pointsMax: question.pointsMax }), this.#points),
      labelled(t("Comment"), this.#comment),
      this.#state,
    );
    const replaced = earlier
      ? t("It replaces an answer with {points} points. {comment}", {
          points: earlier.points ?? "–",
          comment: earlier.comment,
        })
      : "";
    const answer = element("div", {}, this.#names, element("blockquote", {}, text), element("small", {}, replaced));
    this.element = element("li", {}, answer, fields);
    fields.addEventListener("input", () => {
      this.#isEdited = true;
    });
    fields.addEventListener("change", () => this.#save());
    fields.addEventListener("submit", (event) => {
      event.preventDefault();
      focusUnmarked(this.element.nextElementSibling);
    });
  }

  /** @param {WrittenAnswer} answer */
  update({ students, marking }) {
    setText(this.#names, this.#staff.hidesNames ? "" : students.map(withId).join(", "));
    this.element.classList.toggle("marked", marking.points !== null);
    // Somebody who is in a field must learn from the server that another person was quicker.
    if (this.#isEdited || this.element.matches(":focus-within")) return;
    this.#seen = marking;
    this.#points.value = `${marking.points ?? ""}`;
    this.#comment.value = marking.comment;
  }

  /** @returns {Marking} */
  #read() {
    return { points: numberOf(this.#points), comment: this.#comment.value.trim() };
  }

  #save() {
    this.#saving = this.#saving.then(() => this.#send()).catch((error) => this.#fail(error));
  }

  async #send() {
    if (!this.#points.validity.valid) throw new Error(this.#points.validationMessage);
    const marking = this.#read();
    await this.#staff.post("mark", { key: this.#key, seen: this.#seen, marking });
    this.#seen = marking;
    this.#isEdited = JSON.stringify(this.#read()) !== JSON.stringify(marking);
    this.#state.className = "muted";
    this.#state.replaceChildren(t("Saved"));
  }

  /** @param {unknown} error */
  async #fail(error) {
    const answers = statusOf(error) === 409 ? await this.#staff.ask("answers", this.#question).catch(() => []) : [];
    const theirs = answers.find(({ key }) => key === this.#key)?.marking;
    this.#seen = theirs ?? this.#seen;
    const other =
      theirs && t("Theirs: {points} points. {comment}", { points: theirs.points ?? "–", comment: theirs.comment });
    this.#state.className = "notice failed";
    this.#state.replaceChildren(
      `${messageOf(error)} ${other ?? ""} `,
      button(t("Save"), () => this.#save(), "small"),
    );
  }
}
