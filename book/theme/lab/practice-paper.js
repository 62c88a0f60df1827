// The questions of one practice exam, and their place in the storage. `labkit drill --exam` draws by the same rules in
// `engine/cli/src/commands/drill/paper.rs`.

import { store, stored } from "../book/page.js";
import { choose, readHistory } from "./drill-history.js";
import { deleteWork, keyOf } from "./storage.js";

/** @import { Application, Drill } from "./drill-history.js" */
/**
 * @typedef {{ title: string, weight: number, topics: string[], questions: string[] }} Domain
 *
 * @typedef {object} Plan
 * @property {number} count
 * @property {number} minutes
 * @property {number} passPercent
 * @property {Domain[]} domains
 * @property {Record<string, { title: string, page: string } | undefined>} taughtIn By question or topic.
 * @property {Record<string, string | undefined>} texts The HTML of each question that is not a drill.
 *
 * @typedef {object} Question
 * @property {string} lab
 * @property {number} domain An index of the plan's domains.
 * @property {{ id: string, application: string, topic: string, title: string }} [drill]
 * @property {boolean} [isOpened]
 * @property {boolean} [isFlagged]
 * @property {import("./protocol").QuestionResult} [result]
 *
 * @typedef {NonNullable<Extract<import("./protocol").FromPage, { type: "start" }>["practice"]>} Place
 * @typedef {{ attempt: Place["attempt"], questions: Question[], hasEnded?: boolean }} Paper
 * @typedef {Record<string, { isFull: boolean, at: number } | undefined>} Seen The last result of each question.
 */

/** The page "My work" and a class ignore the work whose name has a slash. @param {number} number */
export const workNameOfQuestion = (number) => `practice-exam/${number}`;

const [PAPER, SEEN] = ["paper", "seen"].map((name) => `${keyOf(null)}:practice-exam-${name}`);

/** @returns {Paper | null} */
export const readPaper = () => JSON.parse(stored(PAPER) ?? "null");

/** Changes the stored paper, which another tab may have changed too. @param {(paper: Paper) => void} change */
export function changePaper(change) {
  const paper = readPaper();
  if (!paper) return;
  change(paper);
  store(PAPER, JSON.stringify(paper));
}

/** @param {Paper} paper */
export const isTimeUp = ({ attempt }) => Date.now() >= Date.parse(attempt.started) + 60_000 * attempt.minutes;

/** @returns {Seen} */
const readSeen = () => JSON.parse(stored(SEEN) ?? "{}");

/** @param {string} lab @param {boolean} isFull */
export const noteSeen = (lab, isFull) =>
  store(SEEN, JSON.stringify({ ...readSeen(), [lab]: { isFull, at: Date.now() } }));

/**
 * Replaces the last exam and its work. Returns false if the browser stores nothing.
 * @param {Plan} plan @param {Application[]} applications
 */
export async function beginExam(plan, applications) {
  const questions = draw(plan, applications);
  for (const key of questions.map((_, index) => keyOf(workNameOfQuestion(index + 1)))) {
    await deleteWork(key);
    store(`${key}:drafts`, "[]");
  }
  const started = new Date().toISOString().replace(/\.\d+/, "");
  return store(PAPER, JSON.stringify({ attempt: { attempt: 1, started, minutes: plan.minutes }, questions }));
}

/** @param {Plan} plan @param {Application[]} applications @returns {Question[]} */
function draw({ count, domains }, applications) {
  const slots = domains.flatMap(({ weight }, index) => Array(weight).fill(index));
  const offset = Math.floor(Math.random() * slots.length);
  const { drills } = readHistory(applications);
  /** @type {Question[]} */
  const drawn = [];
  /** @param {string} lab */
  const isNew = (lab) => drawn.every((own) => own.lab !== lab);
  for (let place = 0; place < count; place++) {
    const domain = slots[Math.floor((place * slots.length + offset) / count)];
    const { topics, questions } = domains[domain];
    const ways = [
      () =>
        drawDrill(
          drills.filter(({ id }) => isNew(`drill-${id}`)),
          topics,
        ),
      () => drawOther(questions.filter(isNew)),
    ];
    const question = ways[place % 2]() ?? ways[1 - (place % 2)]();
    if (question) drawn.push({ ...question, domain });
  }
  // In the order of the domains, the position of a drill would reveal its topic.
  const shuffled = drawn.map((question) => ({ question, rank: Math.random() }));
  return shuffled.sort((one, other) => one.rank - other.rank).map(({ question }) => question);
}

/** @param {Drill[]} drills @param {string[]} topics @returns {Omit<Question, "domain"> | undefined} */
function drawDrill(drills, topics) {
  const candidates = drills.filter(({ level, causes }) => level === 1 && topics.includes(causes[0].topic));
  if (candidates.length === 0) return undefined;
  const { id, application, causes } = choose(candidates);
  // The next draw then avoids this cause.
  Object.assign(causes[0], { result: "repaired", changed: Date.now() });
  return { lab: `drill-${id}`, drill: { id, application, topic: causes[0].topic, title: causes[0].title } };
}

/** Prefers new questions, then missed ones, then the oldest. @param {string[]} labs @returns {{ lab: string } | undefined} */
function drawOther(labs) {
  const seen = readSeen();
  const ranked = labs.map((lab) => {
    const { isFull = false, at = 0 } = seen[lab] ?? {};
    return { lab, ranks: [Number(isFull), at, Math.random()] };
  });
  ranked.sort((one, other) => one.ranks.map((rank, index) => rank - other.ranks[index]).find(Boolean) ?? 0);
  return ranked[0] && { lab: ranked[0].lab };
}
