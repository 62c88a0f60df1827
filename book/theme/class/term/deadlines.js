// The policy: the late penalty, the deadline and the weight of each lab, and the overrides.

import { t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, openDialog } from "../../lab/controls.js";
import { statusOf } from "../api.js";
import { choice, labelled, numberInput, numberOf, TIME_ZONE, timeInput, timeOf, withId } from "../fields.js";
import { form, formatTime, setText, showFailure } from "../parts.js";
import { changeTerms } from "../preview.js";
import { byName } from "../staff.js";
import { showGrade } from "./grade.js";
import { rowButton, Table, timeCell, toolbar } from "./table.js";

/** @import { Exception, LatePenalty, PolicyLab, PolicyOverride } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** @param {Staff} staff @returns {import("./pages.js").Page} */
export function deadlinesPage(staff) {
  const [labs, overrides] = [new Table(""), new Table(t("No student has an extension or an override."))];
  const [penalty, file] = [element("span", {}), element("p", { class: "muted" })];
  const load = async () => {
    const policy = await staff.ask("policy", {});
    setText(penalty, describePenalty(policy.penalty));
    setText(
      file,
      t("Times are in your time zone, {zone}. The policy is in {file}.", { zone: TIME_ZONE, file: policy.file }),
    );
    labs.show(
      () => [t("Lab"), t("Deadline"), t("Weight"), t("Edit")],
      policy.labs.map((lab) => labRow(staff, lab)),
    );
    overrides.show(
      () => [t("Student"), t("Lab"), t("Override"), t("Edit")],
      policy.overrides.map((own) => overrideRow(staff, own)),
    );
  };
  const columns = element(
    "div",
    { class: "term-columns" },
    element(
      "div",
      {},
      toolbar(
        penalty,
        button(t("Late penalty…"), () => editPenalty(staff).catch(showFailure)),
      ),
      labs.element,
    ),
    element(
      "div",
      {},
      toolbar(
        overrides.search,
        button(t("Give an extension…"), () => chooseGrade(staff)),
      ),
      overrides.element,
    ),
  );
  return { element: element("div", {}, columns, file), load };
}

/** @param {LatePenalty | null} penalty */
function describePenalty(penalty) {
  if (!penalty) return t("Late work loses no points.");
  return t("Late work loses {percentPerDay}% a day, up to {percentMax}%, after {graceMinutes} minutes of grace.", {
    ...penalty,
    percentMax: penalty.percentMax ?? 100,
  });
}

/** @param {Exception} exception */
function describeException({ points, excused, due, reason }) {
  const extension = due ? t("Due {time}", { time: formatTime(due) }) : "";
  const kind = excused ? t("Excused") : points === null ? extension : t("Points: {points}", { points });
  return [kind, reason].filter(Boolean).join(" · ");
}

/** @param {Staff} staff @param {PolicyLab} lab @returns {import("./table.js").Row} */
function labRow(staff, lab) {
  const { due, weight } = lab.terms;
  const change = () => rowButton(lab.name, t("Change"), () => editTerms(staff, lab));
  return { text: "", cells: () => [staff.titleOf(lab.name), due ? timeCell(due) : "–", `${weight ?? 1}`, change()] };
}

/** @param {Staff} staff @param {PolicyOverride} own @returns {import("./table.js").Row} */
function overrideRow(staff, { student, lab, exception }) {
  const texts = [withId(student), staff.titleOf(lab), describeException(exception)];
  const change = () =>
    rowButton(`${student.id} ${lab}`, t("Change"), () => showGrade(staff, student, lab).catch(showFailure));
  return { text: texts.join(" "), cells: () => [...texts, student.key ? change() : ""] };
}

/**
 * Opens a form for a value that somebody else may change at the same time. After such a conflict, saving again replaces it.
 * @template T
 * @param {string} title @param {Node[]} fields @param {T} seen @param {() => Promise<T>} lookUp @param {(seen: T) => Promise<unknown>} send
 */
function openEditor(title, fields, seen, lookUp, send) {
  const save = async () => {
    try {
      await send(seen);
    } catch (error) {
      if (statusOf(error) === 409) seen = await lookUp();
      throw error;
    }
    dialog.close();
  };
  const dialog = openDialog(title, form(fields, t("Save"), save));
  dialog.classList.add("class-wide");
}

/** @param {Staff} staff @param {PolicyLab} lab */
function editTerms(staff, { name: lab, terms }) {
  const [due, weight] = [timeInput(terms.due), numberInput(terms.weight, { placeholder: "1" })];
  const lookUp = async () => (await staff.ask("policy", {})).labs.find(({ name }) => name === lab)?.terms ?? terms;
  openEditor(staff.titleOf(lab), [labelled(t("Deadline"), due), labelled(t("Weight"), weight)], terms, lookUp, (seen) =>
    changeTerms(staff, "deadline", {
      lab,
      seen,
      terms: { due: timeOf(due), weight: numberOf(weight) },
      timeZone: TIME_ZONE,
    }),
  );
}

/** @param {Staff} staff */
async function editPenalty(staff) {
  const lookUp = async () => (await staff.ask("policy", {})).penalty;
  const current = await lookUp();
  const perDay = numberInput(current?.percentPerDay ?? null, { max: "100" });
  const most = numberInput(current?.percentMax ?? null, { max: "100", placeholder: "100" });
  const grace = numberInput(current?.graceMinutes ?? null, { step: "1", placeholder: "0" });
  const fields = [
    labelled(t("Percent a day"), perDay),
    labelled(t("At most, in percent"), most),
    labelled(t("Minutes of grace"), grace),
  ];
  openEditor(t("Late penalty"), fields, current, lookUp, (seen) => {
    const percentPerDay = numberOf(perDay);
    const penalty =
      percentPerDay === null ? null : { percentPerDay, percentMax: numberOf(most), graceMinutes: numberOf(grace) ?? 0 };
    return changeTerms(staff, "penalty", { seen, penalty });
  });
}

/** @param {Staff} staff */
function chooseGrade(staff) {
  const students = staff.wall.students.toSorted((one, other) => byName(one.name, other.name));
  const student = choice(
    t("Student"),
    students.map((one) => [one.key, withId(one)]),
  );
  student.required = true;
  student.selectedIndex = -1;
  const lab = choice(
    t("Lab"),
    staff.wall.labs.map(({ name }) => [name, staff.titleOf(name)]),
  );
  const proceed = async () => {
    await showGrade(staff, students[student.selectedIndex], lab.value, "due");
    dialog.close();
  };
  const dialog = openDialog(
    t("Extension"),
    form([labelled(t("Student"), student), labelled(t("Lab"), lab)], t("Continue"), proceed),
  );
  dialog.classList.add("class-wide");
}
