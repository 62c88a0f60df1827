// Draws the checks of a task. Like `labkit watch`, it shows the hint of the first check that does not pass.

import { element, language, word } from "../book/page.js";
import { button, icon, prose } from "./controls.js";

/** @import { CheckView, Question, TaskView } from "./protocol" */

const VERDICTS = {
  passed: word("done", "완료"),
  soFar: word("so far", "현재까지 충족"),
  notYet: word("not yet", "아직 아님"),
  failed: word("failed", "맞지 않음"),
  skipped: word("later", "나중에"),
};

/** @param {CheckView} check */
export const verdictOf = (check) => (check.canStillPass ? "notYet" : check.verdict);

/** The checks whose details the reader has opened or closed. @type {Map<string, boolean>} */
const isUnfolded = new Map();

/** @param {CheckView} check */
const isMissing = (check) => ["failed", "notYet"].includes(check.verdict) && !check.unanswered;

/** @param {TaskView} task @param {Question[]} questions @param {(command: string) => void} insert */
export function checkList(task, questions, insert) {
  const first = task.checks.find(isMissing);
  const rows = task.checks.map((check) => {
    const verdict = verdictOf(check);
    const sign = verdict === "failed" ? icon("close") : ["passed", "soFar"].includes(verdict) ? icon("check") : "";
    const asked = check.question ?? check.unanswered;
    const question = questions.find(({ id, isRight, isOver }) => id === asked && !isRight && !isOver);
    const isWrongAnswer = isMissing(check) && question && !check.error;
    const details = isMissing(check) && !isWrongAnswer && explanation(check);
    return element(
      "li",
      { "data-verdict": verdict },
      element(
        "span",
        { class: "verdict", role: "img", "aria-label": VERDICTS[verdict], title: VERDICTS[verdict] },
        sign,
      ),
      element("span", { class: "title" }, ...prose(check.title[language])),
      question
        ? answerButton(question.id, insert)
        : details
          ? foldButton(`${task.id}/${check.id}`, details, verdict === "failed")
          : "",
      verdict === "soFar" ? element("span", { class: "muted" }, VERDICTS.soFar) : "",
      element("span", { class: "points" }, `${check.points}/${check.pointsMax}`),
      isWrongAnswer ? wrongAnswer(check) : "",
      check === first && check.hint ? element("p", { class: "advice" }, ...prose(check.hint[language])) : "",
      details || "",
    );
  });
  return element("ul", {}, ...rows);
}

/** @param {string} key @param {HTMLElement} details @param {boolean} byDefault */
function foldButton(key, details, byDefault) {
  const show = (/** @type {boolean} */ isShown) => {
    details.hidden = !isShown;
    made.ariaExpanded = String(isShown);
  };
  const flip = () => {
    show(made.ariaExpanded !== "true");
    isUnfolded.set(key, !details.hidden);
  };
  const made = button(word("Details", "자세히"), flip, "small quiet");
  made.value = key;
  show(isUnfolded.get(key) ?? byDefault);
  return made;
}

/** @param {string} question @param {(command: string) => void} insert */
export function answerButton(question, insert) {
  const command = `labkit answer ${question} `;
  const made = button(word("Answer", "답하기"), () => insert(command), "small quiet answer");
  made.title = made.value = command;
  return made;
}

/** @param {CheckView} check */
function wrongAnswer({ actual }) {
  const text = word(
    `“${actual}” is not correct. Answer again, or choose Hint.`,
    `“${actual}”은(는) 정답이 아닙니다. 다시 답하거나 힌트를 눌러 보세요.`,
  );
  return element("p", { class: "advice" }, text);
}

/** @param {CheckView} check */
function explanation(check) {
  const { expected, actual } = (language === "ko" && check.inKorean) || check;
  const rows = [
    [word("Expected", "기대"), check.shows?.expected ? expected : ""],
    [word("Found", "실제"), check.shows?.actual === false ? "" : actual],
    [word("Error", "오류"), check.error ?? ""],
  ];
  const shown = rows.filter(([, text]) => text);
  if (shown.length === 0) return undefined;
  return element(
    "dl",
    {},
    ...shown.flatMap(([label, text]) => [element("dt", {}, label), element("dd", {}, ...prose(text))]),
  );
}
