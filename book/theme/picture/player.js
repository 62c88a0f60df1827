// Plays a picture: the stage, the caption of the current frame, and the controls. The book, a live lab and the class
// report all use it. A live picture shows the present, and plays its frames only on request.

import { t } from "../book/messages.js";
import { element, icon } from "../book/page.js";
import { faultsOf, linkFault, podsByNode, rosterOf, sceneAt, startOfLastAction } from "./frames.js";
import { describePart } from "./inspector.js";
import { layOut } from "./layout.js";
import { narrateFrame, narratePresent, narrateStart } from "./narration.js";
import { Stage, updateAttributes, updateChildren } from "./stage.js";

/** @typedef {import("./frames.js").Picture} Picture */

/**
 * @typedef {object} Live
 * @property {(id: string) => import("./inspector.js").Action[]} actions What the reader can do with a part.
 * @property {string} help
 */

const FRAME_MS = 1500;
/** A loop and a replay hurry through the messages that change nothing, and rest at their end. */
const BRISK_MS = { message: 650, change: 2000, end: 3000 };

export const PLAY = "M8 5v14l11-7z";
const PAUSE = "M8 5v14M16 5v14";

/**
 * Shows the picture that an element of the book contains. Within `data-autoplay`, it plays in a loop until the reader
 * takes over.
 * @param {HTMLElement} figure
 */
export function mount(figure) {
  const picture = JSON.parse(figure.querySelector("script")?.textContent ?? "");
  const player = new Player(figure, picture);
  if (figure.closest("[data-autoplay]") && !matchMedia("(prefers-reduced-motion: reduce)").matches) player.loop();
}

/**
 * Reports whether an element is displayed, within the window, and in a visible document. Returns a function that ends
 * the reports.
 * @param {Element} target
 * @param {(isVisible: boolean) => void} onChange
 */
export function watchVisibility(target, onChange) {
  let isInWindow = false;
  const report = () => onChange(isInWindow && !document.hidden);
  const observer = new IntersectionObserver((entries) => {
    isInWindow = entries[entries.length - 1].isIntersecting;
    report();
  });
  observer.observe(target);
  document.addEventListener("visibilitychange", report);
  return () => {
    observer.disconnect();
    document.removeEventListener("visibilitychange", report);
  };
}

/** @type {(label: string, path: string, run: () => void, style: string) => HTMLButtonElement} */
function iconButton(label, path, run, style) {
  const button = element("button", { type: "button", class: style, "aria-label": label, title: label }, icon(path));
  button.addEventListener("click", run);
  return button;
}

export class Player {
  #stage = new Stage();
  #view = element("div", { class: "stage", tabindex: "0", role: "group" }, this.#stage.root);
  #caption = element("div", { class: "caption", "aria-live": "polite" });
  #faults = element("div", { class: "faults" });
  #inspector = element("div", { class: "inspector", role: "status", hidden: "" });
  #slider = element("input", { type: "range", min: "0", "aria-label": t("Step") });
  #counter = element("span", { class: "counter" });
  #toggle = iconButton("", PLAY, () => (this.#isPlaying ? this.pause() : this.play()), "toggle");
  #toPresent = element("button", { type: "button", class: "to-present" }, t("Back to now"));
  #refit = () => this.#layOut() && this.#draw();
  #resizes = new ResizeObserver(this.#refit);
  #position = 0;
  /** The position at which playing ends. A live picture can grow meanwhile. */
  #end = 0;
  #isPresent = false;
  #isPlaying = false;
  #isVisible = true;
  #loops = false;
  #timer = 0;
  #selected = "";
  #inspected = "";
  #picture;
  #roster;
  #layout;
  #live;
  #root;
  #unwatch;

  /**
   * @param {HTMLElement} root
   * @param {Picture} picture
   * @param {Live} [live] Given for the picture of a running lab.
   */
  constructor(root, picture, live) {
    this.#root = root;
    this.#picture = picture;
    this.#roster = rosterOf(picture);
    this.#live = live;
    const fullScreen = () =>
      document.fullscreenElement === root ? document.exitFullscreen() : root.requestFullscreen();
    const controls = [
      iconButton(t("Previous step"), "M15 5l-7 7 7 7", () => this.#step(-1), "step"),
      this.#toggle,
      iconButton(t("Next step"), "M9 5l7 7-7 7", () => this.#step(1), "step"),
      this.#slider,
      this.#counter,
      live ? this.#toPresent : "",
      document.fullscreenEnabled
        ? iconButton(t("Full screen"), "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5", fullScreen, "full-screen")
        : "",
      this.#faults,
    ];
    this.#toPresent.addEventListener("click", () => this.showPresent());
    this.#view.ariaLabel = t(
      "The cluster. The left and right arrow keys step through the run; up and down select a part.",
    );
    const bar = element("div", { class: "controls" }, ...controls);
    root.replaceChildren(this.#view, this.#inspector, this.#caption, bar);
    this.#layout = layOut(this.#roster, this.#room());
    this.#slider.addEventListener("input", () => this.#step(this.#slider.valueAsNumber - this.#position));
    this.#view.addEventListener("click", ({ target }) =>
      this.#select(/** @type {Element} */ (target).closest(".part")),
    );
    // A low caption may end with an ellipsis.
    if (root.matches(".fits-picture > *"))
      this.#caption.addEventListener("pointerenter", () =>
        this.#caption.setAttribute("title", this.#caption.textContent),
      );
    root.onkeydown = (event) => this.#pressKey(event);
    this.#resizes.observe(this.#view);
    addEventListener("resize", this.#refit);
    this.#unwatch = watchVisibility(root, (isVisible) => {
      this.#isVisible = isVisible;
      this.#resume();
    });
    this.pause();
    if (live) this.showPresent();
    else this.#draw();
  }

  /**
   * Replaces the picture of a live lab with a longer one.
   * @param {Picture} picture
   * @param {number} dropped The number of frames that it lacks at its start.
   */
  extend(picture, dropped) {
    this.#picture = picture;
    this.#roster = rosterOf(picture);
    this.#position = Math.max(0, this.#position - dropped);
    this.#end = Math.max(0, this.#end - dropped);
    const hasMoved = this.#layOut();
    if (this.#isPresent) {
      const added = picture.frames.slice(this.#position);
      this.showPresent();
      this.#stage.showTraffic(this.#layout, sceneAt(picture, this.#position), added);
    } else if (hasMoved || dropped > 0) this.#draw();
    else this.#showPosition();
  }

  /** Ends a replay. From now on, the picture shows the cluster after its last frame. */
  showPresent() {
    const hadFocus =
      document.activeElement?.matches(".step, .to-present, input") && this.#root.matches(":focus-within");
    this.#isPresent = true;
    this.#position = this.#picture.frames.length;
    this.pause();
    this.#draw();
    if (hadFocus) this.#toggle.focus({ preventScroll: true });
  }

  /** @param {number} position */
  seek(position) {
    this.#position = Math.max(0, Math.min(position, this.#picture.frames.length));
    this.#draw();
  }

  /** In the present, this replays the frames since the reader's last action. */
  play() {
    const { frames } = this.#picture;
    if (this.#isPresent) this.#position = startOfLastAction(this.#picture);
    else if (!this.#live && this.#position === frames.length) this.#position = 0;
    this.#isPresent = false;
    this.#end = frames.length;
    this.#setPlaying(true);
    this.#advance();
  }

  loop() {
    this.#loops = true;
    this.#end = this.#picture.frames.length;
    this.#setPlaying(true);
    this.#timer = window.setTimeout(() => this.#advance(), BRISK_MS.change / 2);
  }

  pause() {
    this.#loops = false;
    this.#setPlaying(false);
  }

  destroy() {
    this.pause();
    this.#unwatch();
    this.#resizes.disconnect();
    removeEventListener("resize", this.#refit);
  }

  /** @param {boolean} isPlaying */
  #setPlaying(isPlaying) {
    clearTimeout(this.#timer);
    this.#timer = 0;
    this.#isPlaying = isPlaying;
    this.#root.classList.toggle("is-present", this.#isPresent);
    this.#caption.ariaLive = isPlaying || this.#isPresent ? "off" : "polite";
    this.#view.style.removeProperty("--pace");
    this.#showToggle();
  }

  #showToggle() {
    const symbol = icon(this.#isPlaying ? PAUSE : PLAY);
    const verb = this.#isPlaying ? t("Pause") : t("Play");
    const label = this.#isPresent ? t("Replay the messages") : verb;
    updateAttributes(this.#toggle, { title: label, "aria-label": label });
    updateChildren(this.#toggle, this.#isPresent ? [symbol, element("span", {}, label)] : [symbol]);
    this.#toggle.disabled = this.#isPresent && this.#picture.frames.length === 0;
  }

  /** Continues after a wait for the picture to be visible. */
  #resume() {
    if (this.#isPlaying && this.#timer === 0) this.#advance();
  }

  #advance() {
    const left = this.#end - this.#position;
    this.#timer = 0;
    if (!this.#isVisible) return;
    if (left === 0 && this.#loops) {
      this.seek(0);
      return this.loop();
    }
    if (left === 0) return this.#live ? this.showPresent() : this.pause();
    const duration = this.#duration(left);
    this.#view.style.setProperty("--pace", `${Math.min(600, duration * 0.7)}ms`);
    this.seek(this.#position + 1);
    this.#timer = window.setTimeout(() => this.#advance(), duration);
  }

  /**
   * Returns the time for the next frame, in milliseconds.
   * @param {number} left The number of frames that have not been shown.
   */
  #duration(left) {
    if (!this.#loops && !this.#live) return FRAME_MS;
    const { from, set } = this.#picture.frames[this.#position];
    return BRISK_MS[left === 1 ? "end" : from && !set ? "message" : "change"];
  }

  /** In a live picture, the present is one step after the last frame. @param {number} by */
  #step(by) {
    const { length } = this.#picture.frames;
    const position = this.#position + Number(this.#isPresent) + by;
    if (this.#live && (position > length || length === 0)) return this.showPresent();
    this.#isPresent = false;
    this.pause();
    this.seek(position);
  }

  /** @param {KeyboardEvent} event */
  #pressKey(event) {
    const isOnStage = this.#view.contains(/** @type {Node} */ (event.target));
    const parts = /** @type {SVGElement[]} */ ([...this.#view.querySelectorAll(".part")]);
    const current = parts.findIndex((part) => part.dataset.part === this.#selected);
    /** @type {Record<string, (() => void) | false>} */
    const keys = {
      ArrowLeft: () => this.#step(-1),
      ArrowRight: () => this.#step(1),
      Home: () => this.#step(-Infinity),
      End: () => this.#step(Infinity),
      " ": isOnStage && (() => this.#toggle.click()),
      ArrowDown: isOnStage && (() => this.#select(parts[(current + 1) % parts.length])),
      ArrowUp: isOnStage && (() => this.#select(parts.at(Math.max(current, 0) - 1))),
      Escape: this.#selected !== "" && (() => this.#select(null)),
    };
    const run = keys[event.key];
    if (!run || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation();
    run();
  }

  /** @param {Element | null | undefined} part */
  #select(part) {
    const id = part?.getAttribute("data-part") ?? "";
    this.#selected = id === this.#selected ? "" : id;
    const [own, all] = [part?.getBoundingClientRect(), this.#view.getBoundingClientRect()];
    this.#inspector.dataset.side = own && own.x + own.width / 2 > all.x + all.width * 0.6 ? "left" : "right";
    this.#view.focus({ preventScroll: true });
    this.#inspect(sceneAt(this.#picture, this.#position));
  }

  /** @param {import("./frames.js").Scene} scene */
  #inspect(scene) {
    const id = this.#selected;
    for (const part of this.#view.querySelectorAll(".part"))
      updateAttributes(part, { "aria-pressed": `${part.getAttribute("data-part") === id}` });
    this.#inspector.hidden = !this.#view.querySelector('[aria-pressed="true"]');
    const [part, actions] = [scene.get(id) ?? {}, this.#inspector.hidden ? [] : (this.#live?.actions(id) ?? [])];
    // A button must not be replaced while the reader presses it.
    const inspected = JSON.stringify([id, part, actions]);
    if (inspected === this.#inspected || !id) return;
    if (this.#inspector.contains(document.activeElement)) this.#view.focus({ preventScroll: true });
    this.#inspector.replaceChildren(...describePart(id, part, this.#roster, actions));
    this.#inspected = inspected;
  }

  /** A stage with a `max-height` is as high as the picture needs. Any other stage has a given height. */
  #room() {
    const height = Number.parseFloat(getComputedStyle(this.#view).maxHeight) || this.#view.clientHeight;
    // The browser rounds these sizes, and half a pixel too much would show scroll bars.
    return { width: this.#view.clientWidth - 1, height: height - 1 };
  }

  /** Returns whether anything has moved. */
  #layOut() {
    const before = this.#layout;
    const summary = (/** @type {typeof before} */ { boxes, width, height, scale }) =>
      JSON.stringify([[...boxes], width, height, scale]);
    if (this.#view.clientWidth > 0) this.#layout = layOut(this.#shownRoster(), this.#room());
    return summary(before) !== summary(this.#layout);
  }

  /** The present has a box for unscheduled pods only while a pod waits. A replay keeps it, so that its nodes do not move. */
  #shownRoster(scene = sceneAt(this.#picture, this.#position)) {
    if (!this.#isPresent || podsByNode(scene).has("")) return this.#roster;
    return { ...this.#roster, pods: Object.assign(Object.create(null), this.#roster.pods, { "": 0 }) };
  }

  #draw() {
    const { frames } = this.#picture;
    const scene = sceneAt(this.#picture, this.#position);
    if (this.#shownRoster(scene).pods[""] !== this.#layout.roster.pods[""]) this.#layOut();
    const frame = this.#isPresent ? undefined : frames[this.#position - 1];
    const number = frames.slice(0, this.#position).filter((frame) => frame.from).length;
    this.#stage.draw(this.#layout, scene, frame, number);
    this.#view.dataset.shape = this.#layout.shape;
    const isLost = linkFault(scene, frame?.from ?? "", frame?.to ?? "") === "partition";
    const help = this.#live?.help ?? t("Play the run or step through it. Select a part to learn what it does.");
    this.#caption.dataset.kind = isLost ? "failure" : (frame?.kind ?? "start");
    if (this.#isPresent) updateChildren(this.#caption, narratePresent(this.#picture, this.#roster, help));
    else if (frame) updateChildren(this.#caption, narrateFrame(frame, this.#roster, { number, isLost }));
    else updateChildren(this.#caption, narrateStart(help));
    const faults = faultsOf(scene).map(({ verb, target }) =>
      element("span", { title: `${verb} ${target}` }, element("b", {}, verb), ` ${target}`),
    );
    const [nodes, pods] = ["node", "pod"].map((kind) => scene.get(`more/${kind}`)?.count ?? 0);
    const more = t("Not drawn: {nodes} nodes, {pods} Pods", { nodes, pods });
    updateChildren(this.#faults, nodes + pods > 0 ? [...faults, element("small", {}, more)] : faults);
    this.#inspect(scene);
    this.#showPosition();
  }

  #showPosition() {
    const count = this.#picture.frames.length;
    Object.assign(this.#slider, { max: count, value: this.#position, ariaValueText: this.#caption.textContent });
    this.#counter.textContent = `${this.#position} / ${count}`;
  }
}
