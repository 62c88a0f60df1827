// Adds, corrects, drops and merges students, and handles their links and their extra time.

import { t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, openDialog } from "../../lab/controls.js";
import { choice, labelled, numberInput, withId } from "../fields.js";
import { form, linkField } from "../parts.js";
import { changeTerms } from "../preview.js";
import { byName } from "../staff.js";

/** @import { CorrectRequest, Person } from "../protocol" */
/** @import { Staff } from "../staff.js" */

const FIELDS = /** @type {const} */ ([
  ["id", t("ID")],
  ["name", t("Name")],
  ["email", t("Email")],
  ["section", t("Section")],
]);

/** Sends only the fields that were changed, so that those of another person's edit stay. @param {Staff} staff @param {Person | undefined} person @param {() => void} onSaved */
function detailsForm(staff, person, onSaved) {
  const inputs = FIELDS.map(([field]) => element("input", { value: person?.[field] ?? "", maxlength: "200" }));
  const save = async () => {
    /** @type {CorrectRequest} */
    const request = { key: person?.key };
    FIELDS.forEach(([field], index) => {
      if (inputs[index].value !== inputs[index].defaultValue) request[field] = inputs[index].value;
    });
    await staff.post("student", request);
    onSaved();
  };
  return form(
    FIELDS.map(([, label], index) => labelled(label, inputs[index])),
    t("Save"),
    save,
  );
}

/** @param {Staff} staff */
export function addStudent(staff) {
  const dialog = openDialog(
    t("Add a student"),
    detailsForm(staff, undefined, () => dialog.close()),
  );
  dialog.classList.add("class-wide", "term-student");
}

/** @param {Staff} staff @param {string} key */
export async function manageStudent(staff, key) {
  const { students } = await staff.ask("people", {});
  const person = students.find((student) => student.key === key);
  if (!person) return;
  const result = element("div", { role: "status" });
  const close = () => dialog.close();
  /** @param {string} warning @param {HTMLElement} confirmation */
  const ask = (warning, confirmation) => {
    result.replaceChildren(element("p", { class: "notice warning" }, warning), confirmation);
    /** @type {HTMLElement | null} */ (confirmation.querySelector("select, button"))?.focus();
  };
  /** @param {"link" | "revoke"} path @param {string} text */
  const showLink = async (path, text) => {
    const { link } = await staff.post(path, { key });
    result.replaceChildren(element("p", {}, text), linkField(link));
  };
  const askToRevoke = () =>
    ask(
      t("The link stops working at once, on all of the student's computers. The work is kept."),
      form([], t("Revoke and make a new link"), () => showLink("revoke", t("Give the student this new link."))),
    );
  const askToMerge = () =>
    ask(
      t("The two become one student, who has the work of both. Both links keep working. This cannot be undone."),
      mergeForm(staff, person, students, close),
    );
  const setDropped = () => staff.post("drop", { key, isDropped: !person.hasLeft }).then(close);
  const askToDrop = () =>
    ask(
      t("The student gets no exams, and is left out of the files to import. The work is kept."),
      form([], t("Drop the student"), setDropped),
    );
  const minutes = numberInput(person.extraMinutes, { step: "1", max: "10080", required: "" });
  const giveTime = async () => {
    await changeTerms(staff, "extra", { key, minutes: minutes.valueAsNumber });
    result.replaceChildren(
      element("p", { class: "notice" }, t("Extra time: {minutes} min", { minutes: minutes.value })),
    );
  };
  const actions = element(
    "div",
    { class: "class-row" },
    form(
      [],
      t("Personal link"),
      () => showLink("link", t("Whoever has this link can work in the student's name.")),
      "",
    ),
    button(t("Revoke the link…"), askToRevoke),
    button(t("Merge…"), askToMerge),
    person.hasLeft ? form([], t("Take back"), setDropped, "") : button(t("Drop…"), askToDrop),
  );
  const dialog = openDialog(
    withId(person),
    detailsForm(staff, person, close),
    form([labelled(t("Extra minutes in exams"), minutes)], t("Set the extra time"), giveTime, ""),
    actions,
    result,
  );
  dialog.classList.add("class-wide", "term-student");
  if (person.namesake) askToMerge();
}

/** @param {Staff} staff @param {Person} person @param {Person[]} students @param {() => void} onMerged */
function mergeForm(staff, person, students, onMerged) {
  const others = students.filter(({ key }) => key !== person.key).sort((one, other) => byName(one.name, other.name));
  const into = choice(t("The same person as"), [
    ["", ""],
    ...others.map((other) => /** @type {[string, string]} */ ([other.key, withId(other)])),
  ]);
  into.required = true;
  into.value = person.namesake ?? "";
  const merge = () => staff.post("merge", { key: person.key, into: into.value }).then(onMerged);
  return form([labelled(t("The same person as"), into)], t("Merge the two"), merge, "");
}
