// Stores the questions of one practice exam, and the reader's earlier results. The rules of the exam are in
// `engine/kit/practice`.

import { store, stored } from "../book/page.js";
import { isDone, labsWithProgress, progressOf } from "../book/progress.js";
import { isDrill } from "../engine/edition.js";
import { deleteWork, keyOf } from "./storage.js";

/** @import { Description, DrawnQuestion, ExamAttempt, ExamRequest, ExamScore, FromPage, QuestionResult } from "./protocol" */
/**
 * @typedef {object} Plan
 * @property {number} count
 * @property {number} minutes
 * @property {number} passPercent
 * @property {string[]} domains Their titles.
 * @property {Record<string, { title: string, page: string } | undefined>} taughtIn By question or topic.
 * @property {Record<string, string | undefined>} texts The HTML of each question that is not a drill.
 *
 * @typedef {object} Paper
 * @property {ExamAttempt} attempt
 * @property {Question[]} questions
 * @property {number} [current] The number of the question that was open last.
 * @property {boolean} [hasEnded]
 * @property {ExamScore} [score] With it, the report needs no engine. Release 0.2.0 did not store it.
 *
 * @typedef {{ isOpened?: boolean, isFlagged?: boolean, description?: Description, result?: QuestionResult }} Progress
 * @typedef {DrawnQuestion & Progress} Question
 * @typedef {NonNullable<Extract<FromPage, { type: "start" }>["practice"]>} Place
 * @typedef {Extract<ExamRequest, { type: "drawExam" }>["seen"]} Seen The result of each question or drill.
 */

/** The page "My work" and a class ignore the work whose name has a slash. @param {number} number */
export const workNameOfQuestion = (number) => `practice-exam/${number}`;

const [PAPER, SEEN] = ["paper", "seen"].map((name) => `${keyOf(null)}:practice-exam-${name}`);

/** A damaged paper must not prevent the next exam. @returns {Paper | null} */
export function readPaper() {
  try {
    const paper = JSON.parse(stored(PAPER) ?? "null");
    if (!paper?.attempt || !Array.isArray(paper.questions)) return null;
    for (const { result } of paper.questions) {
      // Up to release 0.2.0, a miss had only the text `found`.
      for (const miss of result?.misses ?? []) miss.finding ??= { says: miss.found };
    }
    return paper;
  } catch {
    return null;
  }
}

/** Changes the stored paper, which another tab may have changed too. @param {(paper: Paper) => void} change */
export function changePaper(change) {
  const paper = readPaper();
  if (!paper) return;
  change(paper);
  store(PAPER, JSON.stringify(paper));
}

/** @param {Paper} paper */
export function secondsLeft({ attempt }) {
  const end = Date.parse(attempt.started) + 60_000 * attempt.minutes;
  return Math.max(0, Math.ceil((end - Date.now()) / 1000));
}

/** @param {Paper} paper */
export const isTimeUp = (paper) => secondsLeft(paper) === 0;

/** @param {Paper} paper */
export const isOver = (paper) => Boolean(paper.hasEnded) || isTimeUp(paper);

/** @returns {Seen} */
export const readSeen = () => JSON.parse(stored(SEEN) ?? "{}");

/** @param {string} lab @param {boolean} isFull */
export const noteSeen = (lab, isFull) =>
  store(SEEN, JSON.stringify({ ...readSeen(), [lab]: { isFull, at: Date.now() } }));

/** Returns the results of the questions and of the drills. Throws if storage is forbidden. @returns {Seen} */
export function earlierResults() {
  const results = readSeen();
  for (const lab of labsWithProgress().filter(isDrill)) {
    const progress = progressOf(lab);
    if (progress) results[lab] = { isFull: isDone(progress), gaveUp: progress.gaveUp, at: progress.changed || 0 };
  }
  return results;
}

/** Replaces the last exam and its work. Throws if the browser stores nothing. @param {Paper} paper */
export async function beginExam({ attempt, questions }) {
  for (const key of questions.map((_, index) => keyOf(workNameOfQuestion(index + 1)))) {
    await deleteWork(key);
    store(`${key}:drafts`, "[]");
  }
  if (!store(PAPER, JSON.stringify({ attempt, questions }))) throw new Error("the paper was not stored");
}
