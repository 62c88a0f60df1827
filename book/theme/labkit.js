// Draws the diagrams in the colours of the theme.
"use strict";

(() => {
  const root = document.documentElement;

  const isDark = () => root.dataset.theme === "dark";

  const loadMermaid = () => new Promise((resolve, reject) => {
    if (window.mermaid) return resolve();
    const script = document.createElement("script");
    script.src = root.dataset.book + "../assets/mermaid.min.js";
    script.onload = resolve;
    script.onerror = reject;
    document.head.append(script);
  });

  const colours = () => {
    const of = (name) => getComputedStyle(root).getPropertyValue(name).trim();
    return {
      background: of("--page"), textColor: of("--text"), fontFamily: getComputedStyle(document.body).fontFamily,
      actorBkg: of("--surface"), actorBorder: of("--accent"), actorTextColor: of("--text-strong"),
      actorLineColor: of("--line-strong"), signalColor: of("--text-strong"), signalTextColor: of("--text-strong"),
      noteBkgColor: of("--warn-soft"), noteBorderColor: of("--warn"), noteTextColor: of("--text-strong"),
      primaryColor: of("--surface"), primaryBorderColor: of("--accent"), primaryTextColor: of("--text-strong"),
      lineColor: of("--text-strong"), secondaryColor: of("--warn-soft"), tertiaryColor: of("--page"),
      clusterBkg: of("--page"), clusterBorder: of("--line-strong"), edgeLabelBackground: of("--page"),
      darkMode: isDark(),
    };
  };

  // Each drawing has an id of its own: mermaid first removes what has the id that it draws under, be it another diagram or
  // the one that the reader looks at.
  let drawn = 0;
  const drawOne = async (drawing) => {
    drawing.dataset.source ??= drawing.textContent;
    try {
      const { svg } = await window.mermaid.render(`drawing-${drawn++}`, drawing.dataset.source);
      drawing.innerHTML = svg;
      drawing.classList.add("drawn");
      // A wide diagram may shrink until its text is as small as a caption; from there on it scrolls.
      const picture = drawing.querySelector("svg");
      const { width, height } = picture.viewBox.baseVal;
      picture.style.minWidth = `${Math.round(width * 0.64)}px`;
      picture.style.setProperty("--width", width);
      picture.style.setProperty("--height", height);
    } catch (error) {
      drawing.textContent = drawing.dataset.source;
      console.error(error);
    }
  };

  // One after the other: mermaid keeps the state of what it draws. An error ends one drawing, not those after it.
  let drawing = Promise.resolve();
  const draw = (only) => drawing = drawing.then(async () => {
    const drawings = [...document.querySelectorAll("pre.mermaid")];
    if (drawings.length === 0) return;
    await loadMermaid();
    window.mermaid.initialize({
      startOnLoad: false, theme: "base", themeVariables: colours(), securityLevel: "strict", fontSize: 14,
      sequence: { mirrorActors: true, messageMargin: 26, boxMargin: 6, noteMargin: 7, diagramMarginX: 8, diagramMarginY: 8, actorMargin: 14, width: 96, height: 38, useMaxWidth: true, wrap: false },
    });
    for (const drawing of drawings) {
      if (only === undefined || drawing === only) await drawOne(drawing);
    }
    root.dataset.drawn = drawings.length;
  }).catch(console.error);
  // For live.js, whose diagram changes, and slides.js, which waits for the diagrams.
  window.labkit = { draw, drawn: () => drawing };

  document.addEventListener("themechange", () => draw());
  draw();
})();
