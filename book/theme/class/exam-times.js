// The times of an exam on the wall: its clock, the common sitting, and further sittings for sections and students.

import { localized, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { formatDuration } from "../lab/clock.js";
import { button, openDialog } from "../lab/controls.js";
import { choice, labelled, MINUTE_MS, nameList, numberInput, timeInput, timeOf, withId } from "./fields.js";
import { form, formatTime, redraw } from "./parts.js";
import { changeTerms } from "./preview.js";
import { byName } from "./staff.js";

/** @import { Sitting, WallExam } from "./protocol" */
/** @import { Staff } from "./staff.js" */

/** @param {number} ms */
const iso = (ms) => new Date(ms).toISOString();

/** @param {Staff} staff @param {string} time */
export const timeUntil = (staff, time) => formatDuration(Math.max(0, Date.parse(time) - staff.nowMs + 999));

/** @param {Staff} staff @param {{ opens: string | null, closes: string | null }} times */
const isOpen = ({ nowMs }, { opens, closes }) =>
  opens !== null && closes !== null && Date.parse(opens) <= nowMs && nowMs < Date.parse(closes);

/** Returns the students who can work after the common sitting, those with the most time first. @param {Staff} staff */
export function withOwnTime(staff) {
  const exam = staff.lab?.exam;
  const commonEnd = exam && isOpen(staff, exam) ? exam.closes : null;
  const students = staff.wall.students.filter(
    ({ hasTimeUntil: end }) => end !== null && end !== commonEnd && Date.parse(end) > staff.nowMs,
  );
  return students.sort((one, other) => Date.parse(other.hasTimeUntil ?? "") - Date.parse(one.hasTimeUntil ?? ""));
}

/** The exam is not closed while anybody has time. @param {Staff} staff @param {WallExam} exam */
export function examClock(staff, exam) {
  if (exam.closes && isOpen(staff, exam)) return t("{time} left", { time: timeUntil(staff, exam.closes) });
  const working = withOwnTime(staff);
  if (working.length > 0) {
    const time = timeUntil(staff, working[0].hasTimeUntil ?? "");
    return `${plural("{count} student has time", "{count} students have time", working.length)} · ${time}`;
  }
  const starts = [exam, ...exam.sittings].flatMap(({ opens }) => opens ?? []);
  const [next] = starts.filter((start) => Date.parse(start) > staff.nowMs).sort();
  if (next) return t("Opens in {time}", { time: timeUntil(staff, next) });
  return starts.length > 0 ? t("Closed") : t("Not open yet");
}

/** @param {Staff} staff */
export function manageExam(staff) {
  const { name: lab = "", title, exam } = staff.lab ?? {};
  if (!exam) return;
  /** @param {string | null} opens @param {string | null} closes */
  const schedule = (opens, closes) => changeTerms(staff, "exam", { lab, opens, closes }).then(() => dialog.close());
  const edit = (/** @type {Sitting | undefined} */ sitting) => {
    dialog.close();
    editSitting(staff, lab, exam, sitting);
  };
  const sittings = exam.sittings.map((sitting) => {
    const times = element("small", {}, `${formatTime(sitting.opens)} – ${formatTime(sitting.closes)}`);
    return element(
      "li",
      {},
      element("div", {}, audience(staff, sitting), times),
      button(t("Change"), () => edit(sitting), "small"),
    );
  });
  const note = t("The server's time is {time}. Students who are in another sitting do not get this one.", {
    time: formatTime(staff.wall.now),
  });
  const dialog = openDialog(
    localized(title),
    element("p", {}, note),
    ...timeForms(staff, exam, exam.minutes, schedule, t("Set the times")),
    element("h3", {}, t("Other sittings")),
    element("ul", { class: "class-list" }, ...sittings),
    element(
      "p",
      {},
      button(t("Add a sitting or a make-up…"), () => edit(undefined)),
    ),
  );
  dialog.classList.add("class-wide");
}

/**
 * @param {Staff} staff @param {{ opens: string | null, closes: string | null }} times @param {number} duration
 * @param {(opens: string | null, closes: string | null) => Promise<void>} schedule @param {string} saveLabel
 */
function timeForms(staff, times, duration, schedule, saveLabel) {
  const closesMs = Date.parse(times.closes ?? "");
  const minutes = numberInput(duration, { min: "1", max: "1440", step: "1", required: "" });
  const openNow = () => schedule(iso(staff.nowMs), iso(staff.nowMs + minutes.valueAsNumber * MINUTE_MS));
  const extend = () => schedule(times.opens, iso(closesMs + 5 * MINUTE_MS));
  // The students get the last warning, and their pages have time to send the work.
  const closeSoon = () => schedule(times.opens, iso(Math.min(closesMs, staff.nowMs + MINUTE_MS)));
  // Opening would discard the times that are set, so it is the main action only without them.
  const [openClass, saveClass] = times.opens ? ["", "primary"] : ["primary", ""];
  const actions = isOpen(staff, times)
    ? [form([], t("Give everybody five more minutes"), extend, ""), form([], t("Close in one minute"), closeSoon, "")]
    : [form([labelled(t("Duration in minutes"), minutes)], t("Open now"), openNow, openClass)];
  const [opens, closes] = [times.opens, times.closes].map((time) => timeInput(time));
  const fields = [labelled(t("Opens"), opens), labelled(t("Closes"), closes)];
  return [
    element("div", { class: "class-row" }, ...actions),
    form(fields, saveLabel, () => schedule(timeOf(opens), timeOf(closes)), saveClass),
  ];
}

/** @param {Staff} staff @param {Sitting} sitting */
function audience(staff, { sections, students }) {
  const named = staff.wall.students.filter(({ key }) => students.includes(key)).map((student) => staff.nameOf(student));
  return nameList([...sections.map((name) => t("Section {name}", { name })), ...named.sort(byName)]);
}

/**
 * @param {Staff} staff @param {string} lab @param {WallExam} exam @param {Sitting} [sitting]
 * @param {string[]} [keys] The students of a new sitting.
 */
export function editSitting(staff, lab, exam, sitting, keys) {
  const students = staff.wall.students.toSorted((one, other) => byName(one.name, other.name));
  const sections = [...new Set(students.flatMap(({ sections }) => sections))].sort(byName);
  const chosen = { sections: new Set(sitting?.sections), students: new Set(sitting?.students ?? keys) };
  const list = element("div", { class: "class-row class-chosen" });
  const draw = () => {
    /** @param {Set<string>} set @param {string} value @param {string} text */
    const chip = (set, value, text) => {
      const made = button(text, () => set.delete(value) && draw(), "small", "close");
      made.title = t("Remove");
      return made;
    };
    redraw(
      list,
      ...[...chosen.sections].map((name) => chip(chosen.sections, name, t("Section {name}", { name }))),
      ...students
        .filter(({ key }) => chosen.students.has(key))
        .map((one) => chip(chosen.students, one.key, withId(one))),
    );
  };
  /** @param {string} label @param {Set<string>} set @param {[string, string][]} options */
  const picker = (label, set, options) => {
    const select = choice(label, [["", label], ...options]);
    select.addEventListener("change", () => {
      if (select.value) set.add(select.value);
      select.value = "";
      draw();
    });
    return options.length > 0 ? select : "";
  };
  const addAbsent = () => {
    for (const { key, work } of students) if (!work) chosen.students.add(key);
    draw();
  };
  /** @param {string | null} opens @param {string | null} closes */
  const save = async (opens, closes, who = { sections: [...chosen.sections], students: [...chosen.students] }) => {
    if (!opens) throw new Error(t("Enter when the sitting opens."));
    const end = closes ?? iso(Date.parse(opens) + exam.minutes * MINUTE_MS);
    await changeTerms(staff, "sitting", { lab, sitting: { id: sitting?.id ?? 0, opens, closes: end, ...who } });
    dialog.close();
  };
  const dialog = openDialog(
    t("Sitting"),
    element(
      "div",
      { class: "class-row" },
      picker(
        t("Add a section"),
        chosen.sections,
        sections.map((name) => [name, name]),
      ),
      picker(
        t("Add a student"),
        chosen.students,
        students.map((student) => [student.key, withId(student)]),
      ),
      button(t("Add all who have not started"), addAbsent),
    ),
    list,
    ...timeForms(staff, sitting ?? { opens: null, closes: null }, exam.minutes, save, t("Save")),
    sitting
      ? form([], t("Remove the sitting"), () => save(sitting.opens, sitting.closes, { sections: [], students: [] }), "")
      : element("div"),
  );
  dialog.classList.add("class-wide");
  draw();
}
