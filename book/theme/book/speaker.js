// A second window for the lecturer, with the notes of the current slide, the next heading, and a clock.

import { t } from "./messages.js";
import { element } from "./page.js";

/** @type {Window | null} */
let speaker = null;

const position = element("span");
const clock = element("span", { role: "timer" });
const title = element("h1");
const notes = element("div");
const next = element("p");

/**
 * Opens the window. Returns false if the browser blocks it.
 * @param {(event: KeyboardEvent) => void} onKey
 */
export function openSpeaker(onKey) {
  closeSpeaker();
  speaker = window.open("", "", "popup,width=720,height=560");
  if (speaker === null) return false;
  const { head, body, documentElement } = speaker.document;
  for (const { href } of document.styleSheets) if (href) head.append(element("link", { rel: "stylesheet", href }));
  documentElement.lang = document.documentElement.lang;
  documentElement.dataset.theme = document.documentElement.dataset.theme;
  speaker.document.title = t("Speaker notes");
  body.append(element("main", { class: "speaker" }, element("p", {}, position, clock), title, notes, next));
  speaker.addEventListener("keydown", onKey);
  const opened = Date.now();
  const tick = () => {
    const seconds = Math.floor((Date.now() - opened) / 1000);
    clock.textContent = `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, "0")}`;
  };
  speaker.setInterval(tick, 1000);
  tick();
  return true;
}

export function closeSpeaker() {
  speaker?.close();
  speaker = null;
}

/**
 * @param {import("./paginate.js").Slide[]} slides
 * @param {number} current
 */
export function showNotes(slides, current) {
  const slide = slides[current];
  if (speaker === null || speaker.closed || slide === undefined) return;
  const written = slide.notes.flatMap((note) => [...note.cloneNode(true).childNodes]);
  const none = element("p", { class: "muted" }, t("This section has no notes."));
  const following = slides.slice(current).find(({ heading }) => heading !== slide.heading)?.heading?.textContent;
  position.textContent = `${current + 1} / ${slides.length}`;
  title.textContent = slide.heading?.textContent ?? "";
  notes.replaceChildren(...(written.length > 0 ? written : [none]));
  next.textContent = following ? t("Next: {title}", { title: following }) : "";
}

addEventListener("pagehide", closeSpeaker);
