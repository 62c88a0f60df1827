// The dialog that grades the reader's work and downloads the submission. Counterpart: `labkit submit`.

import { element, language, word } from "../book/page.js";
import { button, download, messageOf, openDialog, prose } from "./controls.js";

/** @import { ExportedSubmission } from "./protocol" */

/** @param {import("./session.js").Session} session */
export async function submit(session) {
  const grading = word("Replaying your actions on a new cluster…", "새 클러스터에서 내가 한 일을 재생하는 중…");
  const content = element(
    "div",
    { role: "status" },
    element("p", {}, grading),
    element("progress", { "aria-label": grading }),
  );
  const dialog = openDialog(word("Submit your work", "제출하기"), content);
  try {
    const submission = await session.request({ verb: "submit" });
    const [[name, text]] = submission.files;
    const save = button(
      word(`Download ${name}`, `${name} 내려받기`),
      () => download(name, text),
      "primary",
      "download",
    );
    const advice = word(
      "Send this file to your instructor. You can continue the lab and submit again.",
      "이 파일을 강사에게 보내세요. 실습을 계속한 뒤 다시 제출해도 됩니다.",
    );
    content.replaceChildren(
      score(submission),
      ...warnings(submission).map((warning) => element("p", { class: "notice warning" }, ...prose(warning))),
      element("p", {}, advice),
      save,
    );
    if (dialog.open) save.focus();
  } catch (error) {
    content.replaceChildren(element("p", { class: "notice failed" }, ...prose(messageOf(error))));
  }
}

/** The submission of an exam has no points. @param {ExportedSubmission} submission */
function score({ points, pointsMax }) {
  if (points === undefined) return "";
  const number = element("strong", { class: points === pointsMax ? "passed" : "" }, `${points} / ${pointsMax}`);
  return element("p", { class: "lab-score" }, number, word(" points", "점"));
}

/** @param {ExportedSubmission} submission */
function warnings({ lost = [], leftOut = {}, pointsOfOthers, tasksLeft }) {
  const texts = lost.map(({ title, live, graded, actual, inKorean }) =>
    word(
      `“${title[language]}” scored ${live} in the running lab, but scores ${graded} in grading: ${actual}. Reset that task and redo it.`,
      `“${title[language]}”: 실습할 때는 ${live}점, 채점하면 ${graded}점입니다. 이유: ${inKorean?.actual ?? actual}. 그 과제를 초기화하고 다시 하세요.`,
    ),
  );
  // The submission contains waits instead of fast-forwards.
  const verbs = Object.keys(leftOut)
    .filter((verb) => verb !== "fastForward")
    .join(", ");
  if (verbs) texts.push(word(`Not included in the submission: ${verbs}.`, `제출물에 넣지 않은 동작: ${verbs}.`));
  if (tasksLeft > 0)
    texts.push(word(`Tasks that you have not started: ${tasksLeft}.`, `아직 시작하지 않은 과제: ${tasksLeft}개.`));
  if (pointsOfOthers !== undefined) {
    texts.push(
      word(
        `This lab differs for each student, but you started it without a student ID. Under another ID, the submission earns ${pointsOfOthers} points.`,
        `학생마다 조금씩 다른 실습인데 학생 ID 없이 시작했습니다. 다른 ID로 채점하면 ${pointsOfOthers}점입니다.`,
      ),
    );
  }
  return texts;
}
