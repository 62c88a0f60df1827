// The wall. Its first page is the room: the whole class on one screen, for a projector, as the students' computers report it.
// The pages for the term are in term/.

import { localized, t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { lacksEngine } from "../engine/edition.js";
import { button, menu, messageOf, prose } from "../lab/controls.js";
import { missingEngineNotice } from "../lab/unavailable.js";
import { statusOf } from "./api.js";
import { announce, listStudents, showJoinLink, showStudent } from "./dialogs.js";
import { examClock, manageExam } from "./exam-times.js";
import { Lanes } from "./lanes.js";
import { Panels } from "./panels.js";
import { forgetExamPages, redraw, setText, showFailure } from "./parts.js";
import { isPresent, MARKS, markOf, Staff } from "./staff.js";
import { Pages } from "./term/pages.js";

const INTERVAL_MS = 2000;
const ANNOUNCEMENT_MS = 15 * 60_000;

/** @param {string} token @param {() => void} forgetToken */
export async function showWall(token, forgetToken) {
  await Promise.all(["wall.css", "term/term.css"].map((path) => loadStyle(new URL(path, import.meta.url))));
  const staff = new Staff(token);
  const [lanes, panels] = [new Lanes(staff), new Panels(staff)];
  const problem = element("p", { class: "wall-problem", role: "alert" });
  const announcement = element("p", { class: "wall-announcement" });
  const pages = new Pages(staff);
  const notices = element("div", { class: "wall-notices" });
  const head = header(staff, pages, forgetToken);
  if (await lacksEngine()) {
    const advice = t(
      "Students work in a terminal, with `labkit join LINK` and `labkit shell LAB`. You cannot open copies of their clusters.",
    );
    head.element.append(missingEngineNotice(prose(advice)));
  }
  const wall = element(
    "main",
    { class: "wall" },
    head.element,
    problem,
    notices,
    announcement,
    lanes.element,
    panels.element,
    pages.element,
    footer(),
  );
  document.documentElement.classList.add("walled");
  document.body.append(wall);
  // The book's shortcuts would act on the hidden page.
  addEventListener("keydown", (event) => event.key !== "Escape" && event.stopPropagation(), true);

  // A button that is replaced while it is pressed would get no click.
  let isPressed = false;
  for (const type of ["pointerdown", "pointerup", "pointercancel", "contextmenu"]) {
    addEventListener(type, () => {
      isPressed = type === "pointerdown";
    });
  }
  staff.followers.add(() => {
    if (isPressed) return;
    wall.classList.toggle("in-room", pages.isRoom);
    head.draw();
    pages.draw();
    redraw(notices, ...listNotices(staff, pages.isRoom));
    if (!pages.isRoom) return;
    const recent = staff.wall.announcements.filter(({ at }) => staff.nowMs - Date.parse(at) < ANNOUNCEMENT_MS);
    setText(announcement, recent.sort((one, other) => Date.parse(one.at) - Date.parse(other.at)).at(-1)?.text ?? "");
    lanes.draw();
    panels.draw();
  });
  wall.addEventListener("click", ({ target }) => {
    const key = target instanceof Element && target.closest("[data-student]")?.getAttribute("data-student");
    if (!key) return;
    if (staff.wall.students.some((student) => student.key === key && staff.canOpenCopy(student))) staff.openCopy(key);
    else showStudent(staff, key);
  });

  const poll = async () => {
    try {
      await staff.refresh();
      setText(problem, "");
    } catch (error) {
      const isRefused = [401, 403].includes(statusOf(error));
      setText(problem, isRefused ? messageOf(error) : `${messageOf(error)} ${t("The wall is out of date.")}`);
      if (isRefused) return forgetToken();
    }
    setTimeout(poll, INTERVAL_MS);
  };
  await poll();
}

/** A message can name students, so the projector gets only its first part. @param {Staff} staff @param {boolean} isRoom */
function listNotices(staff, isRoom) {
  const { problems, moved } = staff.wall;
  const dismiss = button(t("Dismiss"), () => staff.post("moved", {}).catch(showFailure), "small");
  const notices = problems.map((problem) => {
    const sentence = localized(problem).replace(/^./, (letter) => letter.toUpperCase());
    const [head, details = ""] = sentence.split(/: (.*)/s);
    return element(
      "div",
      { class: "notice failed" },
      element("strong", {}, head),
      isRoom ? "" : element("pre", {}, details),
    );
  });
  return [...notices, moved ? element("p", { class: "notice warning" }, localized(moved), " ", dismiss) : ""];
}

/** @param {Staff} staff @param {Pages} pages @param {() => void} forgetToken */
function header(staff, pages, forgetToken) {
  const [course, title] = [element("p", {}), element("h1", {}, t("Class wall"))];
  const [present, clock] = [element("strong", {}), element("strong", { role: "timer" })];
  const figures = element(
    "div",
    { class: "wall-figures" },
    element("p", { class: "wall-clock" }, clock),
    element("p", {}, present, element("span", {}, t("connected"))),
  );
  const labs = element("select", { "aria-label": t("Lab") });
  labs.addEventListener("change", () => {
    staff.chosenLab = labs.value;
    staff.refresh().catch(showFailure);
  });
  const names = button(t("Hide names"), () => staff.switchNames());
  const exam = button(t("Exam times"), () => manageExam(staff), "primary");
  const join = button(t("Link to join"), () => showJoinLink(staff).catch(showFailure));
  const leave = async () => {
    forgetToken();
    await Promise.allSettled([staff.leave(), forgetExamPages()]);
    location.reload();
  };
  const controls = element(
    "div",
    { class: "wall-controls" },
    pages.tabs,
    element(
      "div",
      { class: "wall-room-controls" },
      labs,
      exam,
      join,
      button(t("Announce"), () => announce(staff)),
      button(t("Find a student"), () => listStudents(staff)),
    ),
    names,
    document.getElementById("switch-theme") ?? "",
    document.querySelector(".language-switch") ?? "",
    menu(
      t("More"),
      "more",
      button(t("Full screen"), switchFullScreen, "quiet"),
      button(t("Close the wall"), leave, "quiet"),
    ),
  );
  const showClock = () => setText(clock, staff.lab?.exam ? examClock(staff, staff.lab.exam) : "");
  setInterval(showClock, 250);

  const draw = () => {
    const { wall, lab } = staff;
    setText(course, [localized(wall.course), wall.assistant].filter(Boolean).join(" · "));
    if (lab) setText(title, pages.isRoom ? staff.titleOf(lab.name) : pages.title);
    document.title = `${t("Class wall")}: ${title.textContent}`;
    setText(present, `${wall.students.filter(isPresent).length} / ${wall.students.length}`);
    names.ariaPressed = String(staff.hidesNames);
    exam.hidden = !lab?.exam || !staff.isInstructor;
    join.hidden = !wall.joinLink;
    const options = wall.labs.map((lab) => element("option", { value: lab.name }, staff.titleOf(lab.name)));
    redraw(labs, element("option", { value: "" }, t("Follow the class")), ...options);
    if (labs.value !== staff.chosenLab) labs.value = staff.chosenLab;
    showClock();
  };
  return { element: element("header", {}, element("hgroup", {}, course, title), figures, controls), draw };
}

const switchFullScreen = () =>
  (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()).catch(
    showFailure,
  );

function footer() {
  const legend = Object.entries(MARKS).map(([state, text]) =>
    element("li", {}, element("span", { class: `wall-student ${state}`, "aria-hidden": "true" }, markOf(state)), text),
  );
  const note = t("This is what the students' computers report. Only the gradebook comes from replays.");
  return element("footer", {}, element("ul", {}, ...legend), element("p", {}, note));
}
