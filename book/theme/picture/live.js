// The views of a running lab: the application, the control plane and the dashboard. Only the visible one sends requests.

import { t } from "../book/messages.js";
import { element, loadStyle } from "../book/page.js";
import { ApplicationView } from "./application/view.js";
import { ControlPlaneView } from "./control-plane.js";
import { Dashboard } from "./dashboard.js";
import { watchVisibility } from "./player.js";

/** @import { Ask, Request } from "../lab/connection" */
/** @import { PictureView } from "../lab/protocol" */
/** @typedef {PictureView | "objects"} ViewName */

/** @type {Record<ViewName, {label: string, pollMs: number}>} */
const VIEWS = {
  application: { label: t("Application"), pollMs: 500 },
  controlPlane: { label: t("Control plane"), pollMs: 500 },
  objects: { label: t("Objects"), pollMs: 2000 },
};

/**
 * @param {HTMLElement} root
 * @param {{request: Ask, firstView?: PictureView | null}} lab Without `firstView`, the lab cannot show an application.
 */
export async function mount(root, { request, firstView }) {
  await Promise.all([
    loadStyle(new URL("live.css", import.meta.url)),
    loadStyle(new URL("application/application.css", import.meta.url)),
  ]);
  return new LiveViews(root, request, firstView);
}

class LiveViews {
  #problem = element("p", { class: "notice failed", role: "alert", hidden: "" });
  /** @type {Map<ViewName, HTMLButtonElement>} */
  #switches = new Map();
  /** @type {ViewName} */
  #shown = "controlPlane";
  /** Counts the starts and stops of polling, so that a late reply is ignored. */
  #round = 0;
  #timer = 0;
  #isActive = true;
  #isVisible = false;
  #isFailing = false;
  #views;

  /**
   * @param {HTMLElement} root
   * @param {Ask} request
   * @param {PictureView | null} [firstView]
   */
  constructor(root, request, firstView) {
    const objects = new Dashboard(request, () => this.#show("objects"));
    /** @type {Dashboard["open"]} */
    const open = (...object) => {
      objects.open(...object);
      objects.root.focus({ preventScroll: true });
    };
    const execute = (/** @type {Request} */ command) => {
      this.#problem.hidden = true;
      request(command).catch((error) => this.#report(error, false));
    };
    const application = new ApplicationView(request, open);
    const controlPlane = new ControlPlaneView(request, open, execute);
    this.#views = { application, controlPlane, objects };

    for (const name of /** @type {ViewName[]} */ (Object.keys(VIEWS))) {
      const button = element("button", { type: "button", class: "button small quiet" }, VIEWS[name].label);
      button.hidden = name === "application" && !firstView;
      button.addEventListener("click", () => this.#show(name));
      this.#switches.set(name, button);
    }
    const switches = element("span", { class: "switches" }, ...this.#switches.values());
    const bar = element("div", { class: "views" }, switches, application.tools, objects.tools);
    const roots = Object.values(this.#views).map((view) => view.root);
    root.replaceChildren(element("div", { class: "live-picture fits-picture" }, bar, this.#problem, ...roots));
    this.#show(firstView ?? "controlPlane");
    watchVisibility(root, (isVisible) => {
      this.#isVisible = isVisible;
      this.#restartPolling();
    });
  }

  /** @param {boolean} isActive */
  setActive(isActive) {
    this.#isActive = isActive;
    this.#restart();
  }

  reset() {
    this.#views.application.reset();
    this.#views.controlPlane.reset();
    this.#restart();
  }

  /** @param {ViewName} shown */
  #show(shown) {
    this.#shown = shown;
    for (const [name, button] of this.#switches) {
      const view = this.#views[name];
      button.ariaPressed = `${name === shown}`;
      view.root.hidden = name !== shown;
      if ("tools" in view) view.tools.hidden = name !== shown;
    }
    this.#restart();
  }

  #restart() {
    this.#problem.hidden = true;
    this.#views.controlPlane.showPresent();
    this.#restartPolling();
  }

  /** The start of a lab calls this more than once, and the timer makes that a single request. */
  #restartPolling() {
    clearTimeout(this.#timer);
    this.#round += 1;
    if (this.#isActive && this.#isVisible) this.#timer = window.setTimeout(() => this.#poll(this.#round));
  }

  /** @param {number} round */
  async #poll(round) {
    const isWanted = () => round === this.#round;
    try {
      await this.#views[this.#shown].refresh(isWanted);
      if (this.#isFailing) this.#problem.hidden = true;
      this.#isFailing = false;
    } catch (error) {
      if (isWanted()) this.#report(error, true);
    }
    if (isWanted()) this.#timer = window.setTimeout(() => this.#poll(round), VIEWS[this.#shown].pollMs);
  }

  /** @type {(error: unknown, isFailing: boolean) => void} */
  #report(error, isFailing) {
    const message = error instanceof Error ? error.message : `${error}`;
    if (this.#problem.textContent !== message) this.#problem.textContent = message;
    [this.#problem.hidden, this.#isFailing] = [false, isFailing];
  }
}
