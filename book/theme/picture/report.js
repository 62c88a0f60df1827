// Plays a student's run in the class report. The report contains this module and its imports as one script.

import { element } from "../book/page.js";
import { Player } from "./player.js";

/**
 * Reads a picture that was compressed with deflate and encoded in Base64.
 * @param {string} packed
 */
function unpack(packed) {
  const bytes = Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"))).json();
}

document.addEventListener("click", async ({ target }) => {
  const dialog = document.querySelector("dialog");
  if (!(target instanceof HTMLButtonElement && target.dataset.picture && dialog)) return;
  const picture = await unpack(target.dataset.picture);
  const figure = element("figure", { class: "picture" });
  const title = [target.closest("details")?.querySelector("bdi"), target.closest("h4")?.firstChild];
  dialog.querySelector("h3")?.replaceChildren(title.map((part) => part?.textContent?.trim()).join(" · "));
  dialog.querySelector("figure")?.replaceWith(figure);
  dialog.showModal();
  const player = new Player(figure, picture);
  figure.querySelector("div")?.focus();
  dialog.addEventListener("close", () => player.destroy(), { once: true });
});
