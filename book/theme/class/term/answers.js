// Marks the written answers to one question at a time. A mark is saved when its field is left, or an item is pressed.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, messageOf, prose } from "../../lab/controls.js";
import { statusOf } from "../api.js";
import { choice, labelled, numberInput, numberOf, withId } from "../fields.js";
import { redraw, setText, showFailure } from "../parts.js";
import { deskButton } from "./desk.js";
import { RubricPanel, signed } from "./rubric.js";
import { rowButton, toolbar } from "./table.js";

/** @import { Marking, Question, RubricItem, WrittenAnswer } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Question} question */
const idOf = ({ lab, question }) => `${lab}/${question}`;

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function answersPage(staff) {
  const select = choice(t("Question"), []);
  const progress = element("span", { class: "muted", role: "status" });
  const heading = element("h2", {});
  const list = element("ol", { class: "term-answers" });
  const columns = element("div", { class: "term-marking" }, list);
  const search = element("input", { type: "search", placeholder: t("Find in the answers") });
  search.ariaLabel = search.placeholder;
  /** The cards stay, so that nothing that is being typed is lost. @type {Map<string, Card>} */
  const cards = new Map();
  /** @type {Map<string, RubricPanel>} */
  const panels = new Map();
  /** @type {Card[]} */
  let shown = [];
  /** @type {Question | undefined} */
  let current;
  const found = () => (search.value.trim() ? shown.filter((card) => !card.element.hidden) : []);
  /** @type {import("./rubric.js").Answers} */
  const forRubric = {
    countWith: (name) => shown.filter((card) => card.has(name)).length,
    countFound: () => found().length,
    giveToFound: async (name) => {
      for (const card of found()) await card.give(name);
      await staff.showChange();
    },
  };
  const showRubric = () => {
    if (!current) return;
    for (const card of shown) card.element.hidden = !card.contains(search.value.trim());
    const panel = panels.get(idOf(current)) ?? new RubricPanel(staff, current, forRubric);
    panels.set(idOf(current), panel);
    panel.update(current);
    if (panel.element.parentNode === columns) return;
    list.nextElementSibling?.remove();
    columns.append(panel.element);
  };
  search.addEventListener("input", showRubric);
  const showQuestion = async (/** @type {Question} */ question) => {
    const answers = await staff.ask("answers", question);
    if (select.value !== idOf(question)) return;
    redraw(heading, ...prose(localized(question.title)));
    setText(
      progress,
      t("{marked} of {count} marked", { marked: question.answers - question.unmarked, count: question.answers }),
    );
    current = question;
    shown = answers.map((answer) => {
      const card = cards.get(answer.key) ?? new Card(staff, question, answer);
      cards.set(answer.key, card);
      card.update(answer, question.rubric);
      return card;
    });
    for (const card of [...list.children]) if (!shown.some((own) => own.element === card)) card.remove();
    list.append(...shown.map((card) => card.element).filter((card) => card.parentNode !== list));
    showRubric();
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
    columns.hidden = !chosen;
    desk.hidden = !staff.isInstructor || staff.hidesNames;
    if (!chosen) return setText(heading, t("There are no written answers to mark."));
    select.value = idOf(chosen);
    await showQuestion(chosen);
  };
  select.addEventListener("change", () => load().catch(showFailure));
  const next = button(t("Next without points"), () => focusUnmarked(list.firstElementChild));
  const desk = deskButton(staff, () => current?.lab ?? "");
  const controls = toolbar(select, progress, search, next, desk);
  return { element: element("div", {}, controls, heading, columns), load };
}

/** Puts the cursor into the first answer without a mark, from this card on. @param {Element | null} card */
function focusUnmarked(card) {
  for (; card; card = card.nextElementSibling) {
    const points = card.querySelector("input");
    if (points?.value !== "" || card.matches(".marked, [hidden]")) continue;
    card.scrollIntoView({ block: "center" });
    return points.focus({ preventScroll: true });
  }
}

class Card {
  element;
  #staff;
  #question;
  #key;
  #text;
  /** The names of the items. @type {Set<string>} */
  #items = new Set();
  /** @type {RubricItem[]} */
  #rubric = [];
  #toggles = element("div", { class: "term-items" });
  #earned = element("strong", {});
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
    this.#text = text.toLowerCase();
    this.#seen = marking;
    this.#points = numberInput(null, { max: `${question.pointsMax}` });
    const fields = element(
      "form",
      {},
      labelled(t("Points out of {pointsMax}", { pointsMax: question.pointsMax }), this.#points),
      labelled(t("Comment"), this.#comment),
      this.#toggles,
      this.#state,
    );
    const replaced = earlier
      ? t("It replaces an answer with {points} points. {comment}", {
          points: earlier.points ?? "–",
          comment: earlier.comment,
        })
      : "";
    const head = element("header", {}, this.#names, this.#earned);
    const answer = element("div", {}, head, element("blockquote", {}, text), element("small", {}, replaced));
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

  /** @param {WrittenAnswer} answer @param {RubricItem[]} rubric */
  update({ students, marking, earned }, rubric) {
    setText(this.#names, this.#staff.hidesNames ? "" : students.map(withId).join(", "));
    setText(this.#earned, `${earned ?? "–"} / ${this.#question.pointsMax}`);
    this.element.classList.toggle("marked", earned !== null);
    this.#rubric = rubric;
    // Somebody who is in a field must learn from the server that another person was quicker.
    if (!this.#isEdited && !this.element.matches(":focus-within")) {
      this.#seen = marking;
      this.#points.value = `${marking.points ?? ""}`;
      this.#comment.value = marking.comment;
      this.#items = new Set(marking.items);
    }
    this.#drawItems();
  }

  /** @param {string} words */
  contains(words) {
    return this.#text.includes(words.toLowerCase());
  }

  /** @param {string} name */
  has(name) {
    return this.#items.has(name);
  }

  /** Gives an item. The caller shows the result. @param {string} name */
  async give(name) {
    if (this.has(name)) return;
    this.#toggle(name);
    await this.#queueSaving();
  }

  /** @param {string} name */
  #toggle(name) {
    if (!this.#items.delete(name)) this.#items.add(name);
    this.#isEdited = true;
    this.#drawItems();
  }

  #drawItems() {
    const toggles = this.#rubric.map(({ name, text, points }) => {
      const toggle = rowButton(name, text, () => {
        this.#toggle(name);
        this.#save();
      });
      toggle.prepend(element("b", {}, signed(points)));
      toggle.ariaPressed = String(this.has(name));
      return toggle;
    });
    redraw(this.#toggles, ...toggles);
  }

  /** @returns {Marking} */
  #read() {
    return { points: numberOf(this.#points), comment: this.#comment.value.trim(), items: [...this.#items] };
  }

  async #save() {
    await this.#queueSaving();
    await this.#staff.showChange();
  }

  #queueSaving() {
    this.#saving = this.#saving.then(() => this.#send()).catch((error) => this.#fail(error));
    return this.#saving;
  }

  async #send() {
    if (!this.#points.validity.valid) throw new Error(this.#points.validationMessage);
    const marking = this.#read();
    await this.#staff.ask("mark", { key: this.#key, seen: this.#seen, marking });
    this.#seen = marking;
    this.#isEdited = JSON.stringify(this.#read()) !== JSON.stringify(marking);
    this.#state.className = "muted";
    this.#state.replaceChildren(t("Saved"));
  }

  /** @param {unknown} error */
  async #fail(error) {
    const answers = statusOf(error) === 409 ? await this.#staff.ask("answers", this.#question).catch(() => []) : [];
    const theirs = answers.find(({ key }) => key === this.#key);
    this.#seen = theirs?.marking ?? this.#seen;
    const other =
      theirs &&
      t("Theirs: {points} points. {comment}", { points: theirs.earned ?? "–", comment: theirs.marking.comment });
    this.#state.className = "notice failed";
    this.#state.replaceChildren(
      `${messageOf(error)} ${other ?? ""} `,
      button(t("Save"), () => this.#save(), "small"),
    );
  }
}
