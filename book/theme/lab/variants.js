// Replaces the placeholders of variants in the page's text, such as `PORT`, with the values of the running lab. The
// questions of a practice exam have `${port}` instead.

/** The text of each node as the book has it. After a reset with another ID, the values are different. */
const originals = new WeakMap();

/** @param {import("./session.js").Session} session @param {import("./notices.js").Notices} notices */
export function showVariants(session, notices) {
  const show = async () => fillIn(await session.request({ verb: "placeholders" }));
  session.on("started", () => session.lab && notices.attempt(show));
}

/** @param {Record<string, string>} values */
function fillIn(values) {
  const main = document.querySelector("main");
  main?.classList.add("has-variants");
  if (!main || Object.keys(values).length === 0) return;
  /** @param {Node} node @param {string} text */
  const filled = (node, text) => {
    if (!originals.has(node)) originals.set(node, text);
    return String(originals.get(node)).replace(/\$\{[\w-]+\}|[A-Z][A-Z\d_]*/g, (word) => values[word] ?? word);
  };
  const walker = document.createTreeWalker(main, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    // The form of a question has a copy of its paragraph.
    const isQuestion = node.parentElement?.closest(".lab-answer legend");
    if (!isQuestion && node.parentElement?.closest(".lab-bench, .lab-live, script, style, svg")) continue;
    const text = filled(node, node.nodeValue ?? "");
    if (text !== node.nodeValue) node.nodeValue = text;
  }
  for (const button of main.querySelectorAll("button.lab-insert")) {
    button.setAttribute("value", filled(button, button.getAttribute("value") ?? ""));
  }
}
