// One student's grade in one lab: its feedback, and an extension, points or an excuse.

import { t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, openDialog } from "../../lab/controls.js";
import { statusOf } from "../api.js";
import { editSitting } from "../exam-times.js";
import { describeFeedback } from "../feedback.js";
import { choice, labelled, numberInput, numberOf, TIME_ZONE, timeInput, timeOf, withId } from "../fields.js";
import { form } from "../parts.js";
import { changeTerms } from "../preview.js";

/** @import { Exception, Named } from "../protocol" */
/** @import { Staff } from "../staff.js" */

/** `suggested` is the kind of override to begin with. @param {Staff} staff @param {Named} student @param {string} lab */
export async function showGrade(staff, student, lab, suggested = "") {
  const key = student.key ?? "";
  const lookUp = async () => {
    const policy = await staff.ask("policy", {});
    const own = policy.overrides.find((own) => own.student.key === key && own.lab === lab);
    return { exception: own?.exception ?? null, pointsMax: policy.labs.find(({ name }) => name === lab)?.pointsMax };
  };
  // A lab that nobody has worked on is not in the gradebook yet.
  const noFeedback = (/** @type {unknown} */ error) => (statusOf(error) === 404 ? undefined : Promise.reject(error));
  const [current, feedback] = await Promise.all([lookUp(), staff.ask("feedback", { key, lab }).catch(noFeedback)]);
  const exam = staff.wall.labs.find(({ name }) => name === lab)?.exam;
  const addSitting = () => exam && editSitting(staff, lab, exam, undefined, [key]);
  // Only a sitting opens an exam. An extension would count work that has arrived too late.
  if (exam && suggested === "due") return addSitting();
  const offersExtension = !exam || Boolean(current.exception?.due);
  const fields = exceptionFields(current.exception, current.pointsMax, suggested, offersExtension);
  let seen = current.exception;
  const save = async () => {
    try {
      await changeTerms(staff, "override", { key, lab, seen, exception: fields.read(), timeZone: TIME_ZONE }, key);
    } catch (error) {
      if (statusOf(error) === 409) seen = (await lookUp()).exception;
      throw error;
    }
    dialog.close();
  };
  const hasWork = feedback && feedback.missed.length + feedback.passed.length + feedback.written.length > 0;
  const dialog = openDialog(
    `${withId(student)}: ${staff.titleOf(lab)}`,
    form(fields.elements, t("Save"), save),
    feedback ? describeFeedback(feedback) : element("div"),
    element(
      "p",
      { class: "term-actions" },
      hasWork ? button(t("Open a copy of the cluster"), () => staff.openCopy(key, lab)) : "",
      exam ? button(t("Add a sitting or a make-up…"), addSitting) : "",
    ),
  );
  dialog.classList.add("class-wide", "term-grade");
}

/**
 * @param {Exception | null} exception @param {number | undefined} pointsMax @param {string} suggested
 * @param {boolean} offersExtension
 */
function exceptionFields(exception, pointsMax, suggested, offersExtension) {
  const kind = choice(t("Override"), [
    ["", t("None")],
    ["due", t("Extension")],
    ["points", t("Set the points")],
    ["excused", t("Excused")],
  ]);
  if (!offersExtension) kind.querySelector("[value=due]")?.remove();
  kind.value = suggested;
  if (exception) kind.value = exception.excused ? "excused" : exception.points === null ? "due" : "points";
  const due = timeInput(exception?.due ?? null, { required: "" });
  const points = numberInput(exception?.points ?? null, { max: `${pointsMax ?? ""}`, required: "" });
  const reason = element("input", { value: exception?.reason ?? "", maxlength: "500" });
  const labels = [
    labelled(t("New deadline"), due),
    labelled(t("Points"), points),
    labelled(t("Note for the student"), reason),
  ];
  const showKind = () => {
    due.disabled = kind.value !== "due";
    points.disabled = kind.value !== "points";
    reason.disabled = kind.value === "";
    for (const label of labels) label.hidden = label.querySelector(":disabled") !== null;
  };
  kind.addEventListener("change", showKind);
  showKind();
  /** @returns {Exception | null} */
  const read = () =>
    kind.value === ""
      ? null
      : {
          due: due.disabled ? null : timeOf(due),
          points: points.disabled ? null : numberOf(points),
          excused: kind.value === "excused",
          reason: reason.value.trim() || null,
        };
  return { elements: [labelled(t("Override"), kind), ...labels], read };
}
