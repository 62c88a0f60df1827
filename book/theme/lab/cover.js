// Covers the terminals while the lab is not running. It shows the progress of the start, or the reason and what to do.

import { element, word } from "../book/page.js";
import { button, prose } from "./controls.js";
import { exportWork } from "./work.js";

/** @import { Halt } from "./connection" */
/** @import { Session } from "./session.js" */

const RETRY = word("Try again", "다시 시도");

/** @type {Record<Halt["reason"], [title: string, action: string]>} */
const HALTS = {
  stopped: [word("The lab has stopped", "실습이 끝났습니다"), word("Continue", "이어서 하기")],
  failed: [word("The lab could not start", "실습을 시작하지 못했습니다"), RETRY],
  rejected: [word("Your saved work does not fit this lab", "저장된 작업이 이 실습과 맞지 않습니다"), RETRY],
  download: [word("The download was interrupted", "내려받기가 중단되었습니다"), RETRY],
  unsupported: [word("Unsupported browser", "지원하지 않는 브라우저입니다"), RETRY],
  crash: [word("The lab cannot continue", "실습을 계속할 수 없습니다"), RETRY],
  disconnected: [word("No connection to labkit", "labkit에 연결할 수 없습니다"), RETRY],
  taken: [
    word("This lab is open in another tab", "이 실습은 다른 탭에서 열려 있습니다"),
    word("Continue here", "여기서 이어서 하기"),
  ],
};

/** @param {Session} session @param {() => void} close */
export function cover(session, close) {
  const title = element("p", { class: "title", role: "status" });
  const bar = element("progress", { "aria-label": word("Progress", "진행률") });
  const detail = element("p", { class: "detail" });
  const actions = element("div", { class: "lab-actions" });
  const made = element("div", { class: "lab-cover" }, title, bar, detail, actions);

  /** @param {string} heading @param {string} text @param {HTMLElement[]} buttons */
  const show = (heading, text, buttons = []) => {
    if (title.textContent !== heading) title.textContent = heading;
    detail.replaceChildren(...prose(text));
    actions.replaceChildren(...buttons);
    bar.hidden = buttons.length > 0;
    bar.removeAttribute("value");
    made.hidden = false;
  };

  const starting = word("Starting the cluster", "클러스터를 시작하는 중");
  session.on("connecting", ({ loaded = 0, total = 0 }) => {
    if (loaded >= total) return show(starting, "");
    show(
      word("Downloading the cluster", "클러스터를 내려받는 중"),
      `${(loaded / 1e6).toFixed(1)} / ${(total / 1e6).toFixed(1)} MB`,
    );
    bar.value = loaded / total;
  });
  session.on("restarting", () => show(starting, ""));
  session.on("started", () => {
    made.hidden = true;
  });
  session.on("halted", ({ reason, message }) => {
    const [heading, action] = HALTS[reason];
    const buttons = [button(action, () => session.connect(), "primary"), ...rescue(session, reason)];
    show(heading, message, [...buttons, button(word("Close", "닫기"), close, "quiet")]);
    buttons[0].focus({ preventScroll: true });
  });
  return made;
}

/** Returns the buttons for work that may be the reason why the lab does not start. @param {Session} session @param {Halt["reason"]} reason */
function rescue(session, reason) {
  const { work } = session;
  if (!work?.text) return [];
  if (reason !== "rejected" && reason !== "crash") {
    return work.isUnsaved ? [button(word("Export work", "작업 내보내기"), () => exportWork(session))] : [];
  }
  const startOver = async () => {
    await exportWork(session);
    await work.save(undefined);
    await session.connect();
  };
  return [button(word("Export it and start over", "작업을 내보내고 새로 시작"), startOver)];
}
