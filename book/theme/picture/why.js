// The answer of `labkit why` for one object. It is requested only on a click, because it can count as a hint.

import { localized, plural, t } from "../book/messages.js";
import { element } from "../book/page.js";

/** @import { Ask } from "../lab/connection" */
/** @import { Explanation } from "../lab/protocol" */

/**
 * Returns a button, and the place in which it shows the answer.
 * @param {Ask} request
 * @param {string} object Such as `pods/web`.
 * @param {string | null} namespace
 */
export function whyControls(request, object, namespace) {
  const button = element("button", { type: "button", class: "button small" }, t("Why?"));
  const answer = element("div", { class: "why", "aria-live": "polite" });
  button.addEventListener("click", async () => {
    try {
      const explanation = await request({ verb: "why", object, namespace, history: false });
      answer.replaceChildren(...describe(explanation));
      answer.dataset.state = explanation.state;
      button.textContent = explanation.withheld > 0 ? t("Show the next step") : t("Why?");
    } catch (error) {
      answer.replaceChildren(element("p", {}, error instanceof Error ? error.message : `${error}`));
    }
  });
  return { button, answer };
}

/** @param {Explanation} explanation */
function describe({ links, command, withheld }) {
  const steps = links.map(({ text, atMs }) =>
    element("li", {}, ...(typeof atMs === "number" ? [element("time", {}, minutes(atMs))] : []), localized(text)),
  );
  const more = plural(
    "{count} more step. Each counts as a hint.",
    "{count} more steps. Each counts as a hint.",
    withheld,
  );
  return [
    element("ol", {}, ...steps),
    ...(command ? [element("p", {}, t("On a real cluster:"), element("code", {}, command))] : []),
    ...(withheld > 0 ? [element("p", { class: "muted" }, more)] : []),
  ];
}

/** @param {number} ms */
function minutes(ms) {
  return `${Math.floor(ms / 60_000)}:${`${Math.floor(ms / 1000) % 60}`.padStart(2, "0")}`;
}
