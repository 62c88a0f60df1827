// The students and the assistants, with the roster that lists the students.

import { localized, t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, chooseFiles, download, openDialog } from "../../lab/controls.js";
import { read } from "../api.js";
import { labelled, nameList } from "../fields.js";
import { form, linkField, redraw, showFailure } from "../parts.js";
import { byName } from "../staff.js";
import { addStudent, manageStudent } from "./student.js";
import { rowButton, Table, toolbar } from "./table.js";

/** @import { Person, RosterEffect } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function peoplePage(staff) {
  const table = new Table(t("Upload a roster, or let the participants join with the workshop's link."));
  const rosters = element("span", { class: "term-actions" });
  const saveLinks = async () => download("links.csv", await (await staff.get("links.csv")).blob());
  const controls = toolbar(
    table.search,
    rosters,
    button(t("Add a student…"), () => addStudent(staff)),
    button(t("Download the links"), () => saveLinks().catch(showFailure)),
    button(t("Assistants…"), () => manageAssistants(staff).catch(showFailure)),
  );
  const load = async () => {
    const people = await staff.ask("people", {});
    const needsLook = (/** @type {Person} */ person) => Number(person.namesake !== null);
    people.students.sort((one, other) => needsLook(other) - needsLook(one) || byName(one.id, other.id));
    const heads = () => [t("Name"), t("ID"), t("Email"), t("Section"), t("Notes")];
    table.show(
      heads,
      people.students.map((person) => row(staff, person)),
    );
    const label = (/** @type {string} */ path) =>
      people.rosters.length > 1 ? t("Replace {file}…", { file: path.replace(/.*\//, "") }) : t("Upload a roster…");
    const uploads = (people.rosters.length > 0 ? people.rosters : [""]).map((path, index) => {
      const upload = (/** @type {File[]} */ [file]) => previewRoster(staff, index, path, file).catch(showFailure);
      return button(label(path), () => chooseFiles({ accept: ".csv,.tsv,.txt" }, upload));
    });
    rosters.replaceChildren(...uploads);
  };
  return { element: element("div", {}, controls, table.element), load };
}

/** @param {Staff} staff @param {Person} person @returns {import("./table.js").Row} */
function row(staff, person) {
  const { key, id, name, email, section, formerIds, extraMinutes } = person;
  const notes = [
    [person.hasLeft && t("Dropped"), "failed"],
    [person.namesake && t("May be here twice"), "warning"],
    [person.differsFromRoster && t("Differs from the roster"), ""],
    [formerIds.length > 0 && t("Formerly {ids}", { ids: formerIds.join(", ") }), ""],
    [extraMinutes > 0 && t("Extra time: {minutes} min", { minutes: extraMinutes }), "accent"],
  ].flatMap(([text, kind]) => (text ? [{ text: `${text}`, kind }] : []));
  const open = () => manageStudent(staff, key).catch(showFailure);
  return {
    text: [name, id, email, section, ...notes.map(({ text }) => text)].join(" "),
    classes: person.hasLeft ? "left" : "",
    cells: () => [
      rowButton(key, name || id, open, "quiet term-link"),
      id,
      email,
      section,
      element(
        "div",
        { class: "term-actions" },
        ...notes.map(({ text, kind }) => element("span", { class: `badge ${kind}` }, text)),
      ),
    ],
  };
}

/** Shows what a roster would change, before it does. @param {Staff} staff @param {number} index @param {string} path @param {File} file */
async function previewRoster(staff, index, path, file) {
  /** @param {boolean} preview @returns {Promise<RosterEffect>} */
  const send = (preview) =>
    staff.get(`roster.csv?index=${index}&preview=${preview}`, { method: "POST", body: file }).then(read);
  const { added, changed, left, guesses } = await send(true);
  /** @param {string} title @param {string[]} names */
  const part = (title, names, classes = "") =>
    element(
      "div",
      { class: `term-effect ${classes}` },
      element("strong", {}, `${title}: ${names.length}`),
      nameList(names.toSorted(byName)),
    );
  const apply = async () => {
    await send(false);
    await staff.showChange();
    dialog.close();
  };
  const consequence = path
    ? t("This replaces {path}. Students keep their links and their work.", { path })
    : t("With a roster, each student gets a personal link, and the workshop's link stops working.");
  const dialog = openDialog(
    file.name,
    ...guesses.map((guess) => element("p", { class: "notice warning" }, localized(guess))),
    part(t("New", { context: "students" }), added),
    part(t("Corrected"), changed),
    part(t("Dropped"), left, left.length > 0 ? "drops" : ""),
    element("p", { class: "muted" }, consequence),
    form([], t("Use this roster"), apply),
  );
  dialog.classList.add("class-wide");
}

/** @param {Staff} staff */
async function manageAssistants(staff) {
  const [list, result] = [element("ul", { class: "class-list" }), element("div", { role: "status" })];
  /** @param {string} name */
  const showLink = async (name) => {
    const { link } = await staff.post("assistant", { name });
    result.replaceChildren(element("p", {}, t("Give this link to {name}.", { name })), linkField(link, t("Link")));
    await draw();
  };
  /** @param {string} name */
  const withdraw = async (name) => {
    await staff.post("withdraw", { name });
    result.replaceChildren();
    await draw();
  };
  const draw = async () => {
    const { assistants } = await staff.ask("people", {});
    const item = (/** @type {string} */ name) =>
      element(
        "li",
        {},
        element("span", {}, name),
        form([], t("Link"), () => showLink(name), "small"),
        form([], t("Withdraw"), () => withdraw(name), "small"),
      );
    redraw(list, ...assistants.map(item));
  };
  await draw();
  const name = element("input", { required: "", pattern: ".*\\S.*", maxlength: "60" });
  const text = t(
    "An assistant sees the room, opens copies of practice labs, and marks written answers. The link opens no exam, no grades and no personal link.",
  );
  const add = form([labelled(t("Name"), name)], t("Add an assistant"), () => showLink(name.value.trim()));
  openDialog(t("Assistants"), element("p", {}, text), list, add, result).classList.add("class-wide");
}
