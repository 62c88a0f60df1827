// The instructor's wall: the whole class on one screen, for a projector. It shows what the students' computers report.

import { localized, t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { lacksEngine } from "../engine/edition.js";
import { button, download, menu, messageOf, prose } from "../lab/controls.js";
import { missingEngineNotice } from "../lab/unavailable.js";
import { statusOf } from "./api.js";
import { announce, examState, listStudents, manageExam, showJoinLink, showStudent } from "./dialogs.js";
import { Lanes } from "./lanes.js";
import { Panels } from "./panels.js";
import { redraw, setText } from "./parts.js";
import { isPresent, MARKS, markOf, Staff, showFailure } from "./staff.js";

const INTERVAL_MS = 2000;
const ANNOUNCEMENT_MS = 15 * 60_000;

/** @param {string} token @param {() => void} forgetToken */
export async function showWall(token, forgetToken) {
  await loadStyle(new URL("wall.css", import.meta.url));
  const staff = new Staff(token);
  const [lanes, panels] = [new Lanes(staff), new Panels(staff)];
  const problem = element("p", { class: "wall-problem", role: "alert" });
  const announcement = element("p", { class: "wall-announcement" });
  const head = header(staff, forgetToken);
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
    announcement,
    lanes.element,
    panels.element,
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
    head.draw();
    const recent = staff.wall.announcements.filter(({ at }) => staff.nowMs - Date.parse(at) < ANNOUNCEMENT_MS);
    setText(announcement, recent.sort((one, other) => Date.parse(one.at) - Date.parse(other.at)).at(-1)?.text ?? "");
    lanes.draw();
    panels.draw();
  });
  wall.addEventListener("click", ({ target }) => {
    const key = target instanceof Element && target.closest("[data-student]")?.getAttribute("data-student");
    if (!key) return;
    if (staff.wall.students.some((student) => student.key === key && student.work)) staff.openCopy(key);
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

/** @param {Staff} staff @param {() => void} forgetToken */
function header(staff, forgetToken) {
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
    await staff.leave().catch(console.warn);
    location.reload();
  };
  const controls = element(
    "div",
    { class: "wall-controls" },
    labs,
    exam,
    join,
    button(t("Announce"), () => announce(staff)),
    button(t("Students"), () => listStudents(staff)),
    gradebookButton(staff),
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
  const showClock = () => setText(clock, staff.lab?.exam ? examState(staff.lab.exam, staff.nowMs).text : "");
  setInterval(showClock, 250);

  const draw = () => {
    const { wall, lab } = staff;
    const titleOf = (/** @type {import("./protocol").WallLab} */ { number, title }) =>
      `${number ?? ""} ${localized(title)}`.trim();
    setText(course, localized(wall.course));
    if (lab) setText(title, titleOf(lab));
    document.title = `${t("Class wall")}: ${title.textContent}`;
    setText(present, `${wall.students.filter(isPresent).length} / ${wall.students.length}`);
    names.ariaPressed = String(staff.hidesNames);
    exam.hidden = !lab?.exam;
    join.hidden = !wall.joinLink;
    const options = wall.labs.map((lab) => element("option", { value: lab.name }, titleOf(lab)));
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

/** @param {Staff} staff */
function gradebookButton(staff) {
  const label = t("Download the gradebook");
  const save = async () => {
    if (made.ariaBusy) return;
    made.ariaBusy = "true";
    made.children[0].textContent = t("Replaying the work…");
    try {
      // This can take minutes.
      download("gradebook.csv", await (await staff.get("gradebook.csv", { signal: null })).blob());
    } catch (error) {
      showFailure(error);
    }
    made.ariaBusy = null;
    made.children[0].textContent = label;
  };
  const made = button(label, save);
  return made;
}

function footer() {
  const legend = Object.entries(MARKS).map(([state, text]) =>
    element("li", {}, element("span", { class: `wall-student ${state}`, "aria-hidden": "true" }, markOf(state)), text),
  );
  const note = t("This is what the students' computers report. Only the gradebook comes from replays.");
  return element("footer", {}, element("ul", {}, ...legend), element("p", {}, note));
}
