// Asks the engine about a question of a practice exam. Counterpart: `engine/kit/workbench/src/page/question.rs`.

import { language } from "../book/messages.js";
import { askOnce } from "./ask-engine.js";
import { workNameOfQuestion } from "./practice-paper.js";
import { keyOf, readWork, textOf } from "./storage.js";

/** @import { Host } from "./connection" */

/**
 * Resolves to the description of a question. With `needsGrade`, it also grades the saved work, if there is any.
 * @param {Host} host @param {import("./practice-paper.js").Paper} paper @param {number} number
 * @param {{ needsGrade: boolean }} options
 */
export async function askAboutQuestion(host, { attempt, questions }, number, { needsGrade }) {
  const work = needsGrade ? textOf(await readWork(keyOf(workNameOfQuestion(number)))) : "";
  return askOnce(host, { type: "question", lab: questions[number - 1].lab, language, attempt, work: work || null });
}
