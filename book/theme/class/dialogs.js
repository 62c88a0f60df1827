// The dialogs of the wall: announcements, the workshop's link, the times of an exam, and the students.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { formatDuration } from "../lab/clock.js";
import { button, openDialog } from "../lab/controls.js";
import { form, formatTime, linkField, redraw } from "./parts.js";
import { byName, isPresent, MARKS } from "./staff.js";

/** @import { WallLab, WallStudent } from "./protocol" */
/** @import { Staff } from "./staff.js" */

const MINUTE_MS = 60_000;
const STUDENTS_SHOWN = 50;

/** Redraws a dialog with the wall. @param {Staff} staff @param {HTMLDialogElement} dialog @param {() => void} draw */
function keepDrawn({ followers }, dialog, draw) {
  draw();
  followers.add(draw);
  dialog.addEventListener("close", () => followers.delete(draw));
}

/** @param {Staff} staff */
export function announce(staff) {
  const input = element("input", { required: "", pattern: ".*\\S.*", maxlength: "500" });
  const send = () => staff.post("announce", { text: input.value.trim() }).then(() => dialog.close());
  const label = element("label", {}, t("Every student sees this within five seconds."), input);
  const dialog = openDialog(t("Announcement"), form([label], t("Send"), send));
  dialog.classList.add("class-wide");
}

/** @param {Staff} staff */
export async function showJoinLink(staff) {
  const code = await (await staff.get("qr.svg")).blob();
  const image = element("img", { src: URL.createObjectURL(code), alt: t("QR code of the link") });
  const joined = element("p", { role: "status" });
  const link = element("p", { class: "wall-link" }, staff.wall.joinLink ?? "");
  const dialog = openDialog(t("Join the class"), image, link, joined);
  dialog.classList.add("wall-large", "wall-join");
  dialog.addEventListener("close", () => URL.revokeObjectURL(image.src));
  keepDrawn(staff, dialog, () => redraw(joined, t("Joined: {count}", { count: staff.wall.students.length })));
}

/** Describes an exam without anybody's extra time. @param {NonNullable<WallLab["exam"]>} exam @param {number} nowMs */
export function examState({ opens, closes }, nowMs) {
  const until = (/** @type {string} */ time) => formatDuration(Date.parse(time) - nowMs + 999);
  if (!opens) return { isOpen: false, text: t("Not open yet") };
  if (Date.parse(opens) > nowMs) return { isOpen: false, text: t("Opens in {time}", { time: until(opens) }) };
  if (closes && Date.parse(closes) <= nowMs) return { isOpen: false, text: t("Closed") };
  return { isOpen: true, text: closes ? t("{time} left", { time: until(closes) }) : t("Open", { context: "exam" }) };
}

/** @param {Staff} staff */
export function manageExam(staff) {
  const { name: lab, title, exam } = staff.lab ?? {};
  if (!exam) return;
  const iso = (/** @type {number | null} */ ms) => (ms === null ? null : new Date(ms).toISOString());
  /** @param {number | null} opensMs @param {number | null} closesMs */
  const schedule = (opensMs, closesMs) =>
    staff.post("exam", { lab, opens: iso(opensMs), closes: iso(closesMs) }).then(() => dialog.close());
  const [opensMs, closesMs] = [exam.opens, exam.closes].map((time) => (time ? Date.parse(time) : null));
  const minutes = numberInput(exam.minutes, 1);
  const openNow = () => schedule(staff.nowMs, staff.nowMs + minutes.valueAsNumber * MINUTE_MS);
  const actions = examState(exam, staff.nowMs).isOpen
    ? [
        closesMs
          ? form([], t("Give everybody five more minutes"), () => schedule(opensMs, closesMs + 5 * MINUTE_MS), "")
          : "",
        // The students get the last warning, and their pages have time to send the work.
        form(
          [],
          t("Close in one minute"),
          () => schedule(opensMs, Math.min(closesMs ?? Infinity, staff.nowMs + MINUTE_MS)),
          "",
        ),
      ]
    : [form([element("label", {}, t("Duration in minutes"), minutes)], t("Open now"), openNow)];
  const inputs = [opensMs, closesMs].map(timeInput);
  const labels = [t("Opens"), t("Closes")].map((label, index) => element("label", {}, label, inputs[index]));
  const save = () => {
    const [opens, closes] = inputs.map(({ value }) => (value ? new Date(value).getTime() : null));
    return schedule(opens, closes);
  };
  const note = t("The server's time is {time}. To give one student extra time, choose Students.", {
    time: formatTime(staff.wall.now),
  });
  const dialog = openDialog(
    localized(title),
    element("p", {}, note),
    element("div", { class: "class-row" }, ...actions),
    form(labels, t("Set the times"), save, ""),
  );
  dialog.classList.add("class-wide");
}

/** @param {number} value @param {number} least */
const numberInput = (value, least) =>
  element("input", { type: "number", value: `${value}`, min: `${least}`, max: "1440", required: "" });

/** The field takes a local time without a zone. @param {number | null} ms */
function timeInput(ms) {
  const local = ms && new Date(ms - new Date(ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 19);
  return element("input", { type: "datetime-local", step: "1", value: local || "" });
}

/** @param {Staff} staff */
export function listStudents(staff) {
  const search = element("input", { type: "search" });
  const list = element("ul", { class: "class-list wall-list" });
  const draw = () => {
    const wanted = search.value.trim().toLowerCase();
    const found = staff.wall.students.filter(({ name, id }) => `${name} ${id}`.toLowerCase().includes(wanted));
    const rows = found
      .sort((one, other) => byName(one.name, other.name))
      .slice(0, STUDENTS_SHOWN)
      .map((student) => {
        const name = element(
          "button",
          { type: "button", class: "button quiet", "data-key": student.key },
          student.name,
        );
        name.addEventListener("click", () => showStudent(staff, student.key));
        return element(
          "li",
          {},
          name,
          element("span", { class: "muted" }, student.id),
          element("span", {}, placeOf(staff, student)),
        );
      });
    const rest = found.length - rows.length;
    // The place of a row would give its student away.
    if (staff.hidesNames) redraw(list, element("li", {}, t("Show the names to see the list.")));
    else
      redraw(
        list,
        ...rows,
        rest > 0 ? element("li", { class: "muted" }, t("Search to see the other {count}.", { count: rest })) : "",
      );
  };
  search.addEventListener("input", draw);
  const dialog = openDialog(t("Students"), element("label", {}, t("Name or ID"), search), list);
  dialog.classList.add("class-wide");
  keepDrawn(staff, dialog, draw);
}

/** @param {Staff} staff @param {WallStudent} student */
function placeOf(staff, student) {
  if (!student.work) return t("Not started");
  return staff.isDone(student) ? t("Finished") : t("Task {place}", { place: student.work.task + 1 });
}

/** @param {Staff} staff @param {WallStudent} student */
function describe(staff, student) {
  const { work, secondsSinceSeen } = student;
  const facts = [
    !staff.hidesNames && t("Student ID: {id}", { id: student.id }),
    secondsSinceSeen === null ? t("Not seen yet") : !isPresent(student) && MARKS.away,
    [placeOf(staff, student), localized(work?.check)].filter(Boolean).join(": "),
    work &&
      !staff.lab?.exam &&
      t("Reported points: {points} / {pointsMax}. Hints: {hints}.", {
        points: work.points,
        hints: work.hints,
        pointsMax: staff.lab?.pointsMax,
      }),
    work && t("Last received: {time}", { time: formatTime(work.received) }),
    work?.isLate && t("Sent too late"),
    work?.otherVersions && t("Attempts: {count}", { count: work.otherVersions + 1 }),
  ];
  return facts.flatMap((fact) => (fact ? [element("li", {}, fact)] : []));
}

/** @param {Staff} staff @param {string} key */
export function showStudent(staff, key) {
  const student = staff.wall.students.find((student) => student.key === key);
  if (!student) return;
  const result = element("div", { role: "status" });
  const minutes = numberInput(student.extraMinutes, 0);
  const giveTime = async () => {
    await staff.post("extra", { key, minutes: minutes.valueAsNumber });
    result.replaceChildren(
      element("p", { class: "notice" }, t("Extra time: {minutes} min", { minutes: minutes.value })),
    );
  };
  /** @param {string} path @param {string} text */
  const showLink = async (path, text) => {
    /** @type {import("./protocol").Link} */
    const { link } = await staff.post(path, { key });
    result.replaceChildren(element("p", {}, text), linkField(link));
  };
  const askToRevoke = () => {
    const text = t("The link stops working at once, on all of the student's computers. The work is kept.");
    const revoke = () => showLink("revoke", t("Give the student this new link."));
    result.replaceChildren(
      element("p", { class: "notice warning" }, text),
      form([], t("Revoke and make a new link"), revoke),
    );
    result.querySelector("button")?.focus();
  };
  const actions = [
    student.work ? button(t("Open a copy of the cluster"), () => staff.openCopy(key), "primary") : "",
    student.secondsWithHand === null
      ? ""
      : form([], t("Lower the hand"), () => staff.post("hand", { key }).then(() => dialog.close()), ""),
    form(
      [],
      t("Personal link"),
      () => showLink("link", t("Whoever has this link can work in the student's name.")),
      "",
    ),
    button(t("Revoke the link…"), askToRevoke),
  ];
  const hasExam = staff.wall.labs.some(({ exam }) => exam);
  const dialog = openDialog(
    staff.nameOf(student),
    element("ul", {}, ...describe(staff, student)),
    element("div", { class: "class-row" }, ...actions),
    ...(hasExam
      ? [form([element("label", {}, t("Extra minutes in exams"), minutes)], t("Set the extra time"), giveTime, "")]
      : []),
    result,
  );
  dialog.classList.add("class-wide");
}
