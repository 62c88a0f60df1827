// Starts a lab or the playground in the page. Until the reader asks for that, it loads neither the workbench nor the
// engine. It mounts on `.lab-start`, whose workbench opens beside the text, and on `.lab-embed`, which contains it.

import { member } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, inSession, isCopy } from "../book/page.js";
import { enableCommands } from "./commands.js";
import { button } from "./controls.js";
import { findHost } from "./host.js";
import { goneNotice, stateOfWork } from "./keeping.js";
import { offerShapes, shapeOf, workNameOf } from "./shapes.js";
import { studentField } from "./student.js";

/** @import { Host } from "./connection" */

/** The key in session storage whose value is the open lab, so that the lab continues after a reload. */
const OPEN = "labkit-open";

/** @param {HTMLElement} place */
export async function mount(place) {
  if (document.documentElement.classList.contains("print")) return;
  const [host, lab] = [await findHost(), place.dataset.lab];
  const isEmbedded = place.classList.contains("lab-embed");
  if (isCopy && !isEmbedded) {
    await startCopy(place, host, lab ?? "");
  } else if (host && (!lab || host.canRun(lab))) {
    await (isEmbedded ? embed : offerStart)(place, host);
  } else if (isEmbedded) {
    const text = t("To try these commands here, open this book with ");
    place.append(element("p", {}, text, element("samp", {}, "labkit book serve")));
  } else if (!host) {
    const { unavailableNotice } = await import("./unavailable.js");
    place.before(await unavailableNotice(lab));
  }
  place.classList.add("mounted");
}

/**
 * Returns a function that opens the workbench, and inserts a command if it is given one.
 * @param {HTMLButtonElement} start @param {import("./workbench.js").Options} options
 */
function opener(start, options) {
  /** @type {ReturnType<typeof import("./workbench.js").createWorkbench> | undefined} */
  let loading;
  const failure = element("p", { class: "notice failed", role: "alert" });
  return async (command = "") => {
    start.setAttribute("aria-busy", "true");
    if (!loading) options.host.prepare?.();
    try {
      loading ??= import("./workbench.js").then(({ createWorkbench }) => createWorkbench(options));
      const workbench = await loading;
      workbench.open();
      if (command) workbench.insert(command);
    } catch (error) {
      console.error(error);
      // A browser does not load a module again after it has failed.
      failure.textContent = t("The terminal could not be loaded. Check your connection and reload the page.");
      start.parentElement?.after(failure);
    }
    start.removeAttribute("aria-busy");
  };
}

/** @param {HTMLElement} place @param {Host} host */
async function offerStart(place, host) {
  const lab = place.dataset.lab ?? null;
  const shapes = lab ? null : place.querySelector("select");
  const chosenShape = shapes ? await offerShapes(shapes) : () => shapeOf(place);
  let shape = chosenShape();
  let state = await stateOfWork(workNameOf(lab, shape), host);
  if (state === "gone" && !member) place.before(goneNotice());
  const label = () => {
    if (!lab) return state === "saved" ? t("Continue with your cluster") : t("Start the cluster");
    return state === "saved" ? t("Continue the lab") : t("Start the lab");
  };
  const start = button(label(), () => open(), "primary", "play");
  const onClose = () => {
    inSession((storage) => storage.removeItem(OPEN));
    state = "saved";
    start.lastElementChild?.replaceChildren(label());
    start.focus({ preventScroll: true });
  };
  shapes?.addEventListener("change", async () => {
    state = await stateOfWork(workNameOf(lab, chosenShape()), host);
    start.lastElementChild?.replaceChildren(label());
  });
  /** @type {ReturnType<typeof opener> | undefined} */
  let openWorkbench;
  const open = async (command = "") => {
    if (place.querySelector("input")?.reportValidity() === false) return;
    inSession((storage) => storage.setItem(OPEN, lab ?? ""));
    // A page has one workbench. After the reload, it opens with the new shape.
    if (openWorkbench && shape !== chosenShape()) return location.reload();
    shape = chosenShape();
    openWorkbench ??= opener(start, { host, lab, shape, onClose });
    await openWorkbench(command);
  };
  place.prepend(start, element("p", { class: "where" }, describe(host)));
  if ("needsStudent" in place.dataset && !member) place.append(studentField(host, "requiresStudent" in place.dataset));
  enableCommands(open);
  const wasOpen = state !== "gone" && inSession((storage) => storage.getItem(OPEN)) === (lab ?? "");
  if (wasOpen || "startsAtOnce" in place.dataset) open();
}

/** @param {HTMLElement} place @param {Host | null} host @param {string} lab */
async function startCopy(place, host, lab) {
  const { copyMark, openCopy } = await import("./copy.js");
  const copy = await openCopy(place, lab, host?.canRun(lab) ?? false);
  place.hidden = !copy;
  if (!copy || !host) return;
  const start = button(t("Continue the copy"), () => open(), "primary", "play");
  const open = opener(start, { host, lab, copy, onClose: () => start.focus({ preventScroll: true }) });
  place.replaceChildren(start, copyMark(copy));
  enableCommands(open);
  open();
}

/**
 * Starts a question of a practice exam at once, because its time is running.
 * @param {HTMLElement} place @param {Host} host @param {string} lab @param {import("./practice-paper.js").Place} practice
 */
export function startQuestion(place, host, lab, practice) {
  const start = button(t("Continue the exam"), () => open(), "primary", "play");
  const open = opener(start, { host, lab, practice, onClose: () => start.focus({ preventScroll: true }) });
  place.replaceChildren(start);
  enableCommands(open);
  open();
}

/** @param {HTMLElement} place @param {Host} host */
function embed(place, host) {
  const start = button(t("Start a cluster"), () => open(), "primary", "play");
  const open = opener(start, { host, lab: null, container: place, onClose: () => start.focus() });
  const suggestions = [...place.querySelectorAll(":scope > code")].map((code) => {
    const suggestion = element("button", { type: "button" }, code);
    suggestion.addEventListener("click", () => open(code.textContent ?? ""));
    return suggestion;
  });
  place.append(
    element("div", { class: "invitation" }, start, element("p", {}, describe(host))),
    element("div", { class: "suggestions" }, ...suggestions),
  );
}

/** @param {Host} host */
function describe({ isNative, downloadBytes }) {
  if (isNative) return t("The cluster runs on your computer.");
  const size = Math.ceil(downloadBytes / 1e6);
  return t("Runs in your browser, after one download of {size} MB.", { size });
}
