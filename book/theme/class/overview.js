// A member's view of the class: exams, announcements, the work that is not sent, the personal link, and leaving.

import { classUrl, MEMBER_KEY, member, storagePath } from "../book/membership.js";
import { localized, plural, t } from "../book/messages.js";
import { bookUrl, element, store } from "../book/page.js";
import { lacksEngine } from "../engine/edition.js";
import { button, openDialog, prose } from "../lab/controls.js";
import { transact } from "../lab/database.js";
import { journalsSetAside } from "../lab/journals.js";
import { mergeWork } from "../lab/saved-work.js";
import { deleteWork, keyOf, listWork, readWork, textOf } from "../lab/storage.js";
import { missingEngineNotice } from "../lab/unavailable.js";
import { adoptRecord } from "../work/record.js";
import { post } from "./api.js";
import { rememberClass } from "./move.js";
import { isClassLab, isDelivered, listEntries, markAllUnsent, NO_WORK, stateOf } from "./outbox.js";
import { ownGrades } from "./own-grades.js";
import { examBook, forgetExamPages, form, formatTime, linkField, linkToLab, redraw, setText } from "./parts.js";
import { follow, sendWork, status } from "./pulse.js";
import { examAction, HAS_LEFT, isUnreachable, moveButton, REVOKED, STATES } from "./student.js";

/** The beginning of the keys of work that was done without joining. */
const GUEST_PREFIX = `labkit:${classUrl.pathname}`;

/** @param {import("../book/membership.js").Member} member */
export async function overview({ token, id, name }) {
  const [news, work, guestWork] = [element("div", {}), element("div", {}), element("div", {})];
  const [heading, number] = [element("h2", {}), element("p", { class: "muted" })];
  follow(() => {
    const current = status.pulse?.student ?? { id, name };
    setText(heading, t("You have joined as {name}", { name: current.name || current.id }));
    setText(number, current.id === current.name ? "" : t("Student ID: {id}", { id: current.id }));
    redraw(news, ...describeClass());
    redraw(work, ...describeWork());
  });
  offerGuestWork(guestWork);
  const link = `${classUrl}#join=${token}`;
  const labs = element(
    "a",
    { class: "button primary", href: new URL("labs/index.html", bookUrl).href },
    t("Go to the labs"),
  );
  return element(
    "div",
    { class: "class-card" },
    heading,
    number,
    (await lacksEngine()) ? terminalSteps(link) : "",
    element(
      "div",
      { class: "class-row" },
      labs,
      button(t("Leave on this computer"), () => askToLeave(link)),
    ),
    guestWork,
    news,
    ownGrades(token),
    work,
    element("h3", {}, t("Personal link")),
    element(
      "p",
      {},
      t("Open it to continue on another computer. Keep it to yourself: whoever has it can work in your name."),
    ),
    linkField(link),
  );
}

/** Explains how to work in a class whose book has no engine. @param {string} link */
function terminalSteps(link) {
  const install = element(
    "a",
    { href: new URL("students/install.html", bookUrl).href },
    t("Install labkit on your computer."),
  );
  const join = t("Copy and run this command, which is `labkit join` with your personal link:");
  const work = t("In the folder that it creates, run `labkit shell LAB`.");
  const steps = element(
    "ol",
    { class: "class-steps" },
    element("li", {}, install),
    element("li", {}, ...prose(join), linkField(`labkit join '${link}'`, t("Command to join"))),
    element("li", {}, ...prose(work)),
  );
  const advice = t("No work is sent until you also join in a terminal.");
  return element("div", {}, missingEngineNotice([advice]), steps);
}

/** @param {string} title @param {(Node | string)[][]} rows */
function list(title, rows) {
  const items = rows.map((row) => element("li", {}, ...row));
  return rows.length > 0 ? [element("h3", {}, title), element("ul", { class: "class-list" }, ...items)] : [];
}

function describeWork() {
  const { exams = [], records } = status.pulse ?? {};
  const labs = [...new Set([...Object.keys(records ?? {}), ...status.entries.keys()])].map((lab) => {
    const [label, kind] = STATES[stateOf(status.entries.get(lab) ?? NO_WORK)];
    const [page, exam] = [linkToLab(lab), exams.find((exam) => exam.lab === lab)];
    const href = page?.getAttribute("href") ?? `${examBook(lab)}#exam`;
    const title = exam ? localized(exam.title) : (page?.textContent ?? lab);
    return [
      element("a", { href, "data-key": `work ${lab}` }, title),
      element("span", { class: `badge ${kind}` }, label),
    ];
  });
  return list(t("Your work"), labs);
}

function describeClass() {
  const { exams = [], announcements = [] } = status.pulse ?? {};
  const problem = status.isRevoked ? REVOKED : status.problems.work || status.problems.pulse;
  const examRows = exams.map((exam) => {
    const times = [exam.opens, exam.closes].map((time) => (time ? formatTime(time) : "")).join(" – ");
    const when = exam.opens ? element("small", {}, times) : "";
    return [element("span", {}, localized(exam.title), when), examAction(exam)];
  });
  const texts = announcements
    .toSorted((one, other) => Date.parse(other.at) - Date.parse(one.at))
    .map(({ at, text }) => [element("span", {}, text, element("small", {}, formatTime(at)))]);
  return [
    problem && element("p", { class: "notice warning" }, problem, " ", isUnreachable() ? moveButton() : ""),
    status.pulse?.student.hasLeft
      ? element("p", { class: "notice warning" }, `${t("You are no longer in this class")}. ${HAS_LEFT}`)
      : "",
    ...list(t("Exams"), examRows),
    ...list(t("Announcements"), texts),
  ];
}

/** On a shared computer, work from before joining may be somebody else's, so the student decides. @param {HTMLElement} place */
async function offerGuestWork(place) {
  const guestWork = await listWork(GUEST_PREFIX).catch(() => new Map());
  const labs = [...guestWork.keys()].filter(isClassLab);
  if (labs.length === 0) return;
  const adopt = async () => {
    for (const lab of labs) {
      const work = await readWork(GUEST_PREFIX + lab);
      await mergeWork(lab, [textOf(work)], journalsSetAside(work));
      await deleteWork(GUEST_PREFIX + lab);
    }
    adoptRecord(GUEST_PREFIX);
    place.remove();
    await sendWork();
  };
  const names = labs.map((lab) => linkToLab(lab)?.textContent ?? lab).join(", ");
  const text = t("This browser has work from before you joined: {names}. It is not sent unless it is yours.", {
    names,
  });
  place.className = "notice";
  place.append(element("p", {}, text), form([], t("This is my work"), adopt, ""));
}

/** @param {string} link */
async function askToLeave(link) {
  // Leaving deletes this copy of the work, so the server must confirm that it has every line.
  if (!status.problems.pulse) await Promise.all([...status.entries.keys()].map(markAllUnsent));
  await sendWork();
  const unsent = [...status.entries.values()].filter((entry) => !isDelivered(entry)).length;
  const warning = plural(
    "The work of {count} lab has not been sent. It stays in this browser until you open your link here again.",
    "The work of {count} labs has not been sent. It stays in this browser until you open your link here again.",
    unsent,
  );
  openDialog(
    t("Leave on this computer"),
    element(
      "p",
      {},
      t(
        "This removes your link and your work from this browser. The server keeps your work. You need your personal link to return.",
      ),
    ),
    linkField(link),
    element("p", { class: "notice warning", ...(unsent === 0 && { hidden: "" }) }, warning),
    form([], t("Leave"), leave),
  );
}

async function leave() {
  // Other tabs reload now, which stops their labs.
  store(MEMBER_KEY, null);
  rememberClass(null);
  status.isRevoked = true;
  await Promise.allSettled([post(member?.token ?? "", "leave", {}), forgetExamPages()]);
  const unsent = [...(await listEntries())].filter(([, entry]) => !isDelivered(entry)).map(([lab]) => keyOf(lab));
  for (const key of Object.keys(localStorage)) if (key.includes(storagePath)) store(key, null);
  try {
    const records = await transact((store) => store.getAllKeys(), "readonly");
    const keys = new Set(/** @type {string[][]} */ (records.result).flat());
    for (const key of keys) if (key.startsWith(keyOf(null)) && !unsent.includes(key)) await deleteWork(key);
  } finally {
    location.reload();
  }
}
