// One student's grade in one lab: its feedback, and an extension, points or an excuse.

import { t } from "../../book/messages.js";
import { element } from "../../book/page.js";
import { button, openDialog } from "../../lab/controls.js";
import { statusOf } from "../api.js";
import { describeFeedback } from "../feedback.js";
import { choice, labelled, numberInput, numberOf, TIME_ZONE, timeInput, timeOf, withId } from "../fields.js";
import { form } from "../parts.js";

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
  const fields = exceptionFields(current.exception, current.pointsMax, suggested);
  let seen = current.exception;
  const save = async () => {
    try {
      await staff.post("override", { key, lab, seen, exception: fields.read(), timeZone: TIME_ZONE });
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
    element("p", {}, hasWork ? button(t("Open a copy of the cluster"), () => staff.openCopy(key, lab)) : ""),
  );
  dialog.classList.add("class-wide", "term-grade");
}

/** @param {Exception | null} exception @param {number | undefined} pointsMax @param {string} suggested */
function exceptionFields(exception, pointsMax, suggested) {
  const kind = choice(t("Override"), [
    ["", t("None")],
    ["due", t("Extension")],
    ["points", t("Set the points")],
    ["excused", t("Excused")],
  ]);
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
