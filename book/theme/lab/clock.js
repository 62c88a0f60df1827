// The menu that pauses and advances the lab's clock. Counterparts: `labkit clock`, `pause`, `step` and `resume`.

import { element, word } from "../book/page.js";
import { button, menu } from "./controls.js";

/** @import { Clock } from "./protocol" */

/** @type {[label: string, seconds: number][]} */
const JUMPS = [
  [word("Advance 1 second", "1초 앞으로"), 1],
  [word("Advance 15 seconds", "15초 앞으로"), 15],
  [word("Advance 1 minute", "1분 앞으로"), 60],
  [word("Advance 5 minutes", "5분 앞으로"), 300],
];

/** Formats a duration as `1:05` or `2:01:05`. @param {number} ms */
function format(ms) {
  const seconds = Math.floor(ms / 1000);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts
    .map((part) => String(part).padStart(2, "0"))
    .join(":")
    .replace(/^0(0:0?)?/, "");
}

/** @param {import("./session.js").Session} session @param {import("./notices.js").Notices} notices */
export function clockMenu(session, notices) {
  let isPaused = false;
  const time = element("p", {});
  const state = element("span", { class: "lab-clock-state" });

  /** @param {Clock} clock */
  const show = ({ elapsedMs, paused }) => {
    isPaused = paused;
    time.textContent = word(`Lab time ${format(elapsedMs)}`, `실습 시간 ${format(elapsedMs)}`);
    state.textContent = paused ? word("Paused", "멈춤") : "";
    toggle.textContent = paused ? word("Resume", "다시 흐르게 하기") : word("Pause", "멈추기");
  };
  // A failure here has the same cause as that of the checks, which show it.
  const refresh = () => session.request({ verb: "clock", forwardMs: 0 }).then(show, () => {});

  /** @param {number} ms */
  const advance = async (ms) => {
    const request = isPaused
      ? /** @type {const} */ ({ verb: "step", byMs: ms })
      : /** @type {const} */ ({ verb: "clock", forwardMs: ms });
    const showProgress = (/** @type {import("./connection").Progress} */ { done, total }) => {
      state.textContent = `${Math.floor((100 * done) / total)}%`;
    };
    await session.request(request, showProgress).finally(refresh);
    notices.show(word(`The clock has advanced by ${format(ms)}.`, `시간이 ${format(ms)}만큼 흘렀습니다.`));
  };

  const pauseOrResume = async () => show(await session.request({ verb: isPaused ? "resume" : "pause" }));
  const toggle = button("", () => notices.attempt(pauseOrResume), "quiet");
  const jumps = JUMPS.map(([label, seconds]) =>
    button(label, () => notices.attempt(() => advance(1000 * seconds)), "quiet"),
  );
  const details = menu(word("Clock", "시계"), "clock", time, ...jumps, element("hr", {}), toggle);
  details.firstElementChild?.append(state);
  details.addEventListener("toggle", () => details.open && refresh());
  return { element: details, refresh };
}
