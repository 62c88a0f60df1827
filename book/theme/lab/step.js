// The reader's place in a lab, derived from the results of the checks. The text, the task's panel and the bar all show it.

/** @import { CheckResults, CheckView, Question, TaskView } from "./protocol" */

/**
 * @typedef {object} Step
 * @property {CheckResults} results
 * @property {TaskView} task The current task. At the end of a lab, this is the last one.
 * @property {number} index
 * @property {boolean} isDone An exam never says so.
 * @property {boolean} hasStepsLeft Whether the checks have passed, and the task's text has further steps.
 * @property {boolean} passesVisibleChecks Whether only hidden checks may still fail. The reader ends such a task.
 * @property {boolean} isLast
 * @property {Question[]} questions The questions of this task.
 */

/** @param {CheckView} check */
export const verdictOf = (check) => (check.canStillPass ? "notYet" : check.verdict);

/** @param {CheckView} check */
export const passes = ({ verdict }) => verdict === "passed" || verdict === "soFar";

/** Whether labkit has looked for something and not found it. @param {CheckView} check */
export const isMissing = ({ verdict, unanswered }) => (verdict === "failed" || verdict === "notYet") && !unanswered;

/** @param {CheckResults} results @returns {Step} */
export function stepOf(results) {
  const { tasks, currentTask } = results;
  const index = currentTask ?? tasks.length - 1;
  const task = tasks[index];
  const isLast = index === tasks.length - 1;
  const isDone = task.state === "done";
  const hasStepsLeft = task.state === "stepsLeft";
  const passesVisibleChecks = Boolean(task.withheldNotice) && task.checks.every(passes);
  const asked = results.questions.filter(({ isOver }) => !isOver);
  // Several checks can evaluate the same answer. It is right only if all of them pass.
  const questions = [...new Set(asked.map(({ id }) => id))].map((id) => {
    const parts = asked.filter((question) => question.id === id);
    return {
      ...parts[0],
      isRight: parts.every(({ isRight }) => isRight),
      isWrong: parts.some(({ isWrong }) => isWrong),
    };
  });
  return { results, task, index, isDone, hasStepsLeft, passesVisibleChecks, isLast, questions };
}

/** Returns the points that the reader would give up by leaving a task. @param {TaskView} task */
export function openPoints({ checks }) {
  const open = checks.filter((check) => !passes(check));
  return open.reduce((sum, check) => sum + check.pointsMax - check.points + (check.instructorPoints ?? 0), 0);
}
