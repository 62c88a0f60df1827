// The dialog that shows the run of a trial: its steps, its verdicts and its picture. Counterpart: `labkit trial`.

import { localized, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { checkList } from "./check-list.js";
import { button, messageOf, openDialog, prose, proseWithLines } from "./controls.js";

/** @import { CheckView, TrialView } from "./protocol" */
/** @import { Session } from "./session.js" */

/** Resolves when the reader has closed the dialog. @param {Session} session @param {CheckView} check */
export async function showTrial(session, { id, title }) {
  const loading = t("Repeating the trial…");
  const place = element("p", { role: "status" }, loading);
  const back = button(t("Back to your cluster"), () => dialog.close(), "small primary");
  const content = element("div", { class: "lab-trial-run" }, element("progress", { "aria-label": loading }));
  const heading = t("Trial: {title}", { title: localized(title).replaceAll("`", "") });
  const dialog = openDialog(heading, element("div", { class: "lab-trial-place" }, place, back), content);
  dialog.classList.add("lab-trial");
  const closed = new Promise((resolve) => dialog.addEventListener("close", resolve));
  try {
    const [{ opened }, { Player }] = await Promise.all([
      session.request({ verb: "trial", id, picture: true }),
      import("../picture/player.js"),
    ]);
    if (!opened || !dialog.open) return closed;
    place.textContent = opened.isFresh
      ? t("This trial ran in a new cluster. Your own cluster has not changed.")
      : t("This trial ran in a copy of your cluster. Your own cluster has not changed.");
    content.replaceChildren(describe(opened));
    // Without a scene, the trial's cluster has not started.
    if (!opened.picture || Object.keys(opened.picture.scene).length === 0) return closed;
    const figure = element("figure", { class: "picture" });
    content.append(figure);
    const player = new Player(figure, opened.picture);
    closed.then(() => player.destroy());
    figure.querySelector("div")?.focus();
  } catch (error) {
    place.replaceChildren(...prose(messageOf(error)));
    content.replaceChildren();
  }
  return closed;
}

/** @param {TrialView} trial */
function describe({ id, does, steps, checks, problem, bugs }) {
  const failure = (/** @type {string} */ text) => element("p", { class: "bug" }, ...proseWithLines(text));
  const rows = steps.map(({ command, error, localizedError }) =>
    element("div", {}, element("code", {}, command), error ? failure(localized(localizedError) || error) : ""),
  );
  return element(
    "div",
    { class: "lab-checks", tabindex: "0", role: "group", "aria-label": t("Steps and checks of the trial") },
    element("p", {}, ...prose(localized(does))),
    ...rows,
    checkList({ id: `trial/${id}`, checks }, []),
    problem ? failure(localized(problem)) : "",
    ...bugs.map((bug) => failure(t("Bug in labkit: {bug}", { bug }))),
    element("p", { class: "muted" }, ...prose(t("`labkit trial {id}` shows the timeline of this run.", { id }))),
  );
}
