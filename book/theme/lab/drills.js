// Draws a drill on the page of the drills. The URL has the drill's number, so readers can share it.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { mount as mountLab } from "./main.js";

/** The numbers of drills, by topic and level. @typedef {Record<string, Record<string, number[]>>} Numbers */

/** @param {HTMLElement} place */
export async function mount(place) {
  const query = new URLSearchParams(location.search);
  const digits = query.get("drill")?.match(/^\d{1,9}$/)?.[0];
  const number = digits ? String(Number(digits)) : "";
  place.append(drawForm(JSON.parse(place.dataset.numbers ?? "{}"), query), numberForm(number));
  if (!number) return;
  const command = element("code", {}, `labkit drill ${number}`);
  const note = element("p", {}, t("In your own terminal: "), command);
  const start = element("div", { class: "lab-start", "data-lab": `drill-${number}` }, note);
  place.after(start);
  await mountLab(start);
}

/** @param {Numbers} numbers @param {URLSearchParams} query */
function drawForm(numbers, query) {
  const [topic, level] = [element("select", { name: "topic" }), element("select", { name: "level" })];
  topic.append(new Option(t("any"), ""), ...options(Object.keys(numbers), query.get("topic")));
  const chosen = () => (topic.value ? [numbers[topic.value]] : Object.values(numbers));
  const showLevels = () => {
    const levels = [...new Set(chosen().flatMap(Object.keys))].sort();
    level.replaceChildren(...options(levels, level.value || query.get("level")));
  };
  topic.addEventListener("change", showLevels);
  showLevels();
  const drill = element("input", { type: "hidden", name: "drill" });
  const form = element(
    "form",
    {},
    drill,
    element("label", {}, t("Topic"), topic),
    element("label", {}, t("Level"), level),
    element("button", { class: query.has("drill") ? "button" : "button primary" }, t("Draw a drill")),
  );
  form.addEventListener("submit", () => {
    const candidates = chosen().flatMap((levels) => levels[level.value] ?? []);
    drill.value = String(candidates[Math.floor(Math.random() * candidates.length)]);
  });
  return form;
}

/** @param {string} value */
function numberForm(value) {
  const input = element("input", { name: "drill", value, required: "", inputmode: "numeric", pattern: "\\d{1,9}" });
  const open = element("button", { class: "button" }, t("Open"));
  return element("form", {}, element("label", {}, t("Number"), input), open);
}

/** @param {string[]} values @param {string | null} selected */
function options(values, selected) {
  return values.map((value) => new Option(value, value, false, value === selected));
}
