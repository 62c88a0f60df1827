// Asks the engine about work that no lab is running. Counterpart: `engine/kit/workbench/src/page/stateless.rs`.

import { language, t } from "../book/messages.js";
import { findHost } from "./host.js";

/** @import { Listener } from "./connection" */
/** @import { ToPage, WorkAnswer, WorkAnswers, WorkQuestions } from "./protocol" */

/** The engine cannot read a copy of the work. */
export class WorkError extends Error {
  /** @param {Extract<WorkAnswer, { refused: unknown }>["refused"]} refusal */
  constructor({ message, newerRelease }) {
    super(message);
    this.newerRelease = newerRelease ?? undefined;
  }
}

/**
 * Starts an engine of its own, so a caller should ask all its questions at once.
 * @param {WorkQuestions["questions"]} questions @param {Listener["onProgress"]} [onProgress]
 * @returns {Promise<WorkAnswer[]>}
 */
export async function askEngine(questions, onProgress = () => {}) {
  if (questions.length === 0) return [];
  const host = await findHost();
  if (!host) throw new Error(t("The lab could not be downloaded. Check your connection and try again."));
  return new Promise((resolve, reject) => {
    const connection = host.connect({
      onProgress,
      onMessage(/** @type {ToPage | WorkAnswers} */ message) {
        connection.close();
        if (message.type === "work") resolve(message.answers);
        else reject(new Error(t("This book has been updated. Reload the page.")));
      },
      onClose: ({ message }) => reject(new Error(message)),
    });
    connection.send({ type: "work", language, questions });
  });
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
