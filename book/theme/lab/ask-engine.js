// Asks the engine a question that needs no running lab. Counterpart: `engine/kit/workbench/src/page`.

import { language, t } from "../book/messages.js";
import { findHost } from "./host.js";

/** @import { Host, Listener } from "./connection" */
/** @import { ExamReply, ExamRequest, GradedQuestion, GradeQuestion, TodayReply, TodayRequest } from "./protocol" */
/** @import { ToPage, WorkAnswer, WorkAnswers, WorkQuestions } from "./protocol" */
/** @typedef {ExamReply | GradedQuestion | TodayReply | WorkAnswers} Answer */

/** The engine cannot read a copy of the work. */
export class WorkError extends Error {
  /** @param {Extract<WorkAnswer, { refused: unknown }>["refused"]} refusal */
  constructor({ message, newerRelease }) {
    super(message);
    this.newerRelease = newerRelease ?? undefined;
  }
}

/**
 * Starts an engine for one request, and resolves to the reply of the same type.
 * @template {ExamRequest | GradeQuestion | TodayRequest | WorkQuestions} Request
 * @param {Host} host @param {Request} request @param {Listener["onProgress"]} [onProgress]
 * @returns {Promise<Extract<Answer, { type: Request["type"] }>>}
 */
export function askOnce(host, request, onProgress = () => {}) {
  return new Promise((resolve, reject) => {
    const connection = host.connect({
      onProgress,
      onMessage(/** @type {ToPage | Answer} */ message) {
        connection.close();
        if (message.type === request.type) return resolve(/** @type {Parameters<typeof resolve>[0]} */ (message));
        const reason = message.type === "stopped" ? message.error?.message : undefined;
        reject(new Error(reason ?? t("This book has been updated. Reload the page.")));
      },
      onClose: ({ message }) => reject(new Error(message)),
    });
    connection.send(request);
  });
}

/**
 * Asks about work. This starts an engine, so a caller should ask all its questions at once.
 * @param {WorkQuestions["questions"]} questions @param {Listener["onProgress"]} [onProgress]
 * @returns {Promise<WorkAnswer[]>}
 */
export async function askEngine(questions, onProgress) {
  if (questions.length === 0) return [];
  const host = await findHost();
  if (!host) throw new Error(t("The lab could not be downloaded. Check your connection and try again."));
  const { answers } = await askOnce(host, { type: "work", language, questions }, onProgress);
  return answers;
}

/** Returns the result of a question, or throws its refusal. @param {WorkAnswer} answer */
export function accepted(answer) {
  if ("refused" in answer) throw new WorkError(answer.refused);
  return answer.done;
}

/**
 * Returns the changes that add copies to the stored lines.
 * @param {string} stored @param {string[]} copies @param {Listener["onProgress"]} [onProgress]
 */
export async function mergeCopies(stored, copies, onProgress) {
  const [answer] = await askEngine([{ copies, action: { verb: "merge", stored } }], onProgress);
  return accepted(answer);
}
