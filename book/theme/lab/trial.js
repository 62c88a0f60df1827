// The tab with the run of a trial: its verdicts, and its picture at the moment of the failure. Counterpart: `labkit trial`.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { checkList } from "./check-list.js";
import { messageOf, prose, proseWithLines } from "./controls.js";
import { isMissing } from "./step.js";

/** @import { CheckView, Frame, TrialView } from "./protocol" */

export class TrialPane {
  title = t("Trial");
  icon = /** @type {const} */ ("trial");
  element = element("div", { class: "lab-trial fits-picture", tabindex: "0" });
  #session;
  #panes;
  /** @type {import("../picture/player.js").Player | undefined} */
  #player;
  /** Counts the closings, so that a late reply is not shown. */
  #generation = 0;

  /** @param {import("./session.js").Session} session @param {import("./panes.js").Panes} panes */
  constructor(session, panes) {
    this.#session = session;
    this.#panes = panes;
    session.on("restarting", () => this.close());
  }

  /** @param {CheckView} check */
  async open({ id }) {
    this.close();
    const generation = this.#generation;
    const loading = t("Repeating the trial…");
    const status = element("p", { role: "status" }, loading);
    this.element.replaceChildren(status, element("progress", { "aria-label": loading }));
    this.#panes.add(this, "side");
    this.#panes.select(this);
    this.element.focus();
    try {
      const [{ opened }, { Player }] = await Promise.all([
        this.#session.request({ verb: "trial", id, picture: true }),
        import("../picture/player.js"),
      ]);
      if (!opened || generation !== this.#generation) return;
      this.element.replaceChildren(describe(opened));
      // Without a scene, the trial's cluster has not started.
      if (!opened.picture || Object.keys(opened.picture.scene).length === 0) return;
      const { frames } = opened.picture;
      const figure = this.element.appendChild(element("figure", { class: "picture" }));
      const position = positionOfFailure(frames, opened.isProgram);
      this.#player = new Player(figure, opened.picture);
      this.#player.seek(position);
      if (opened.isProgram) this.#listEvents(frames, position, figure);
    } catch (error) {
      status.replaceChildren(...prose(messageOf(error)));
      status.nextElementSibling?.remove();
    }
  }

  /** Lists the calls, requests and log lines of the program above the picture. @param {Frame[]} frames @param {number} failure @param {Element} figure */
  #listEvents(frames, failure, figure) {
    const list = element("div", { class: "lab-trial-events", role: "group", "aria-label": t("What your program did") });
    for (const [index, frame] of frames.entries()) {
      const isFailure = index + 1 === failure;
      if (!isFailure && !concernsProgram(frame)) continue;
      const text = [frame.text, !frame.from && frame.to, frame.repeats && `×${frame.repeats + 1}`].filter(Boolean);
      if (text.length === 0) continue;
      const row = element("button", { type: "button", "data-kind": frame.kind }, text.join(" "));
      row.ariaCurrent = isFailure ? "true" : null;
      row.addEventListener("click", () => {
        this.#player?.pause();
        this.#player?.seek(index + 1);
      });
      list.append(row);
    }
    figure.before(list);
    const marked = list.querySelector("[aria-current]");
    list.scrollTop = marked instanceof HTMLElement ? marked.offsetTop - list.clientHeight / 3 : list.scrollHeight;
  }

  close() {
    this.#generation++;
    this.#player?.destroy();
    this.#player = undefined;
    if (this.element.isConnected) this.#panes.remove(this);
  }
}

/** @param {Frame} frame */
const concernsProgram = ({ kind, from, to }) => kind === "fault" || [from, to].some((id) => id?.startsWith("program/"));

/**
 * A program fails at the fault that it does not survive, or else at its first error. Any other trial fails at a step
 * that is refused, or else at its end, where the checks look.
 * @param {Frame[]} frames @param {boolean} isProgram
 */
function positionOfFailure(frames, isProgram) {
  /** @param {string} word */
  const findEvent = (word) => frames.find(({ kind, text }) => kind === "event" && text?.startsWith(word));
  const ofProgram = findEvent("Fault") ?? frames.find(({ kind }) => kind === "fault") ?? findEvent("Error");
  const failure = (isProgram && ofProgram) || frames.find(({ error }) => error);
  return failure ? frames.indexOf(failure) + 1 : frames.length;
}

/** @param {TrialView} trial */
function describe({ id, title, does, isFresh, steps, checks, problem, bugs }) {
  const failure = (/** @type {string} */ text) => element("p", { class: "failed" }, ...proseWithLines(text));
  const rows = steps.map(({ command, error, localizedError }) =>
    element("div", {}, element("code", {}, command), error ? failure(localized(localizedError) || error) : ""),
  );
  const place = isFresh
    ? t("This trial ran in a new cluster. Your own cluster has not changed.")
    : t("This trial ran in a copy of your cluster. Your own cluster has not changed.");
  return element(
    "div",
    { class: "lab-trial-report", tabindex: "0", role: "group", "aria-label": t("Steps and checks of the trial") },
    element("p", { class: "label" }, ...prose(localized(title))),
    element("p", {}, ...prose(localized(does))),
    problem ? failure(localized(problem)) : "",
    ...bugs.map((bug) => failure(t("Bug in labkit: {bug}", { bug }))),
    checkList(checks.some(isMissing) ? checks.filter(isMissing) : checks),
    element("p", { class: "muted" }, place),
    ...rows,
    element("p", { class: "muted" }, ...prose(t("`labkit trial {id}` shows the timeline of this run.", { id }))),
  );
}
