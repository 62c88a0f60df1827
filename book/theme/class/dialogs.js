// The dialogs of the wall: announcements, the workshop's link, and the students in the room.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { button, openDialog } from "../lab/controls.js";
import { form, formatTime, redraw, showFailure } from "./parts.js";
import { byName, isPresent, MARKS } from "./staff.js";
import { manageStudent } from "./term/student.js";

/** @import { WallStudent } from "./protocol" */
/** @import { Staff } from "./staff.js" */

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
  const link = element("p", { class: "wall-link" }, (staff.wall.shortLink ?? "").replace(/^http:\/\//, ""));
  const dialog = openDialog(t("Join the class"), image, link, joined);
  dialog.classList.add("wall-large", "wall-join");
  dialog.addEventListener("close", () => URL.revokeObjectURL(image.src));
  keepDrawn(staff, dialog, () => redraw(joined, t("Joined: {count}", { count: staff.wall.students.length })));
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
  const dialog = openDialog(t("Find a student"), element("label", {}, t("Name or ID"), search), list);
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
    student.hasTimeUntil && t("Has time until {time}", { time: formatTime(student.hasTimeUntil) }),
    work?.isLate && t("Sent too late"),
    work?.otherVersions && t("Attempts: {count}", { count: work.otherVersions + 1 }),
  ];
  return facts.flatMap((fact) => (fact ? [element("li", {}, fact)] : []));
}

/** @param {Staff} staff @param {string} key */
export function showStudent(staff, key) {
  const student = staff.wall.students.find((student) => student.key === key);
  if (!student) return;
  const lower = () => staff.post("hand", { key }).then(() => dialog.close());
  const manage = () => manageStudent(staff, key).then(() => dialog.close(), showFailure);
  const actions = [
    staff.canOpenCopy(student) ? button(t("Open a copy of the cluster"), () => staff.openCopy(key), "primary") : "",
    student.secondsWithHand === null ? "" : form([], t("Lower the hand"), lower, ""),
    staff.isInstructor && !staff.hidesNames ? button(t("Link, extra time and more…"), manage) : "",
  ];
  const dialog = openDialog(
    staff.nameOf(student),
    element("ul", {}, ...describe(staff, student)),
    element("div", { class: "class-row" }, ...actions),
  );
  dialog.classList.add("class-wide");
}
