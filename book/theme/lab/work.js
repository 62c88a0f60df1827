// The actions on a lab as a whole: export, import, reset, skip a task, and stop.

import { element, word } from "../book/page.js";
import { button, download, openDialog } from "./controls.js";

/** @import { Notices } from "./notices.js" */
/** @import { Session } from "./session.js" */

/** An export contains at most a submission of 8 MiB and the home folder. */
const IMPORT_BYTES_MAX = 64 * 1024 * 1024;

/** Downloads the work. If the lab is not running, this is the last saved work. @param {Session} session */
export async function exportWork(session) {
  const work = session.isRunning ? await session.request({ verb: "export" }) : session.work?.text;
  if (work) download(`${session.lab ?? "playground"}.labkit.json`, work);
}

/** Returns the items of the lab's menu. @param {Session} session @param {Notices} notices */
export function workItems(session, notices) {
  /** @param {string} label @param {() => unknown} action */
  const item = (label, action) => button(label, () => notices.attempt(action), "quiet");

  /**
   * Replaces the work, and offers to undo that.
   * @param {import("./connection").Request<"reset" | "resetTask" | "import" | "next">} request @param {string} done
   */
  const replace = async (request, done) => {
    const work = session.lab && (await session.request({ verb: "export" }));
    await session.request(request);
    const undo = () => work && session.request({ verb: "import", work });
    notices.show(done, work ? { action: [word("Undo", "되돌리기"), undo] } : {});
  };

  /** @param {File} file */
  const importFile = async (file) => {
    if (file.size > IMPORT_BYTES_MAX) {
      throw new Error(
        word(`${file.name} is too large to be an export.`, `${file.name} 파일은 내보낸 작업이라기에는 너무 큽니다.`),
      );
    }
    await replace(
      { verb: "import", work: await file.text() },
      word(`Imported ${file.name}.`, `${file.name} 파일을 가져왔습니다.`),
    );
  };

  const chooseFile = () => {
    const input = element("input", { type: "file", accept: ".json" });
    input.addEventListener("change", () => notices.attempt(() => input.files?.[0] && importFile(input.files[0])));
    input.click();
  };

  const askToReset = () => {
    const task = button(word("Reset this task", "이 과제만 초기화"), () => reset({ verb: "resetTask", task: null }));
    const all = button(word("Reset everything", "모두 초기화"), () => reset({ verb: "reset" }), "primary");
    const text = session.lab
      ? word(
          "Return to the start of the current task, or start over on a new cluster. Your files are kept.",
          "현재 과제의 처음으로 돌아가거나 새 클러스터에서 처음부터 시작합니다. 파일은 그대로 남습니다.",
        )
      : word(
          "Start over on a new cluster. Your files are kept.",
          "새 클러스터에서 처음부터 시작합니다. 파일은 그대로 남습니다.",
        );
    const choices = element("div", { class: "lab-actions" }, session.lab ? task : "", all);
    const dialog = openDialog(word("Reset", "초기화"), element("p", {}, text), choices);
    choices.addEventListener("click", ({ target }) => target !== choices && dialog.close());
  };
  /** @param {Parameters<typeof replace>[0]} request */
  const reset = (request) =>
    notices.attempt(() => replace(request, word("The cluster was reset.", "클러스터를 초기화했습니다.")));

  const skip = () => replace({ verb: "next" }, word("The next task has begun.", "다음 과제를 시작했습니다."));
  const ofLab = [
    item(word("Go on to the next task", "다음 과제로 넘어가기"), skip),
    item(word("Export work", "작업 내보내기"), () => exportWork(session)),
    item(word("Import work…", "작업 가져오기…"), chooseFile),
  ];
  return [
    ...(session.lab ? ofLab : []),
    item(word("Reset…", "초기화…"), askToReset),
    item(word("Stop", "끝내기"), () => session.request({ verb: "stop" })),
  ];
}

/** Warns once when the browser stops saving, and withdraws the warning when it saves again. @param {Session} session @param {Notices} notices */
export function watchStorage(session, notices) {
  /** @type {HTMLElement | undefined} */
  let warning;
  session.on("stored", ({ error }) => {
    if (error === undefined) {
      warning?.remove();
      warning = undefined;
      return;
    }
    const cause =
      error instanceof DOMException && error.name === "QuotaExceededError"
        ? word("The browser's storage is full.", "브라우저의 저장 공간이 가득 찼습니다.")
        : word(
            "The browser does not let this page save data.",
            "브라우저가 이 페이지의 데이터 저장을 허용하지 않습니다.",
          );
    const advice = word("Export your work before you close this tab.", "이 탭을 닫기 전에 작업을 내보내세요.");
    warning ??= notices.show(`${cause} ${advice}`, {
      kind: "warning",
      action: [word("Export", "내보내기"), () => exportWork(session)],
    });
  });
}
