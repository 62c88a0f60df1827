// Draws a diagram with Mermaid itself, in the colours of the theme. Only diagrams whose syntax labkit does not know need this.

import { loadScript } from "../book/page.js";

/** @typedef {{initialize(options: object): void, render(id: string, source: string): Promise<{svg: string}>}} Mermaid */

/** Mermaid removes the element that has the id of a new diagram, so each one gets its own. */
let count = 0;

/** @param {HTMLElement} place */
export async function mount(place) {
  const target = place.querySelector("pre") ?? place;
  const source = target.textContent ?? "";
  await loadScript(new URL("mermaid.min.js", import.meta.url));
  const { mermaid } = /** @type {{mermaid: Mermaid}} */ (/** @type {unknown} */ (window));
  const draw = async () => {
    const options = { startOnLoad: false, securityLevel: "strict", suppressErrorRendering: true };
    mermaid.initialize({ ...options, theme: "base", themeVariables: colours() });
    try {
      target.innerHTML = (await mermaid.render(`mermaid-${count++}`, source)).svg;
    } catch (error) {
      target.textContent = `${source}\n${error instanceof Error ? error.message : error}`;
    }
  };
  document.addEventListener("themechange", draw);
  await draw();
}

function colours() {
  const root = document.documentElement;
  const of = (/** @type {string} */ name) => getComputedStyle(root).getPropertyValue(name).trim();
  return {
    darkMode: root.dataset.theme === "dark",
    fontFamily: getComputedStyle(document.body).fontFamily,
    background: of("--page"),
    edgeLabelBackground: of("--page"),
    textColor: of("--text"),
    lineColor: of("--text"),
    primaryColor: of("--accent-soft"),
    primaryBorderColor: of("--accent"),
    primaryTextColor: of("--text-strong"),
    noteBkgColor: of("--warn-soft"),
    noteTextColor: of("--text-strong"),
  };
}
