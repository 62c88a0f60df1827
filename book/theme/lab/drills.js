// Opens or draws a drill on the page of the drills. The URL has the drill's number, so readers can share it.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { askToday } from "../work/ask-today.js";
import { describeDownload, linkButton } from "../work/parts.js";
import { itemOfLab, REVIEW_URL } from "../work/review-run.js";
import { drillResults } from "./drill-results.js";
import { topicTitle } from "./drill-topics.js";
import { mount as mountLab } from "./main.js";

/**
 * @typedef {object} Application
 * @property {string} name
 * @property {string} title
 * @property {string[]} topics The topic of each cause.
 * @property {number[][]} drills For each number from 1: the level, and then the indexes of the causes.
 */

/** @param {HTMLElement} place */
export async function mount(place) {
  /** @type {Application[]} */
  const applications = JSON.parse(place.dataset.applications ?? "[]");
  const query = new URLSearchParams(location.search);
  const typed = query.get("drill")?.trim() ?? "";
  const [, name = "main", digits] = typed.toLowerCase().match(/^(?:drill-)?(?:(.+)-)?(\d{1,9})$/) ?? [];
  const isKnown = digits && applications.some((application) => application.name === name);
  const id = isKnown ? idOf(name, Number(digits)) : "";
  place.append(drawForm(applications, query), numberForm(id || typed));
  if (typed && !id) {
    const example = applications.flatMap(listDrills).at(-1)?.id;
    const text = t("There is no drill {typed}. Enter a number such as {example}.", { typed, example });
    place.append(element("p", { class: "notice failed", role: "alert" }, text));
  }
  place.append(drillResults({ isOpen: !id }));
  if (!id) return;
  const note = element("p", {}, t("In your own terminal: "), element("code", {}, `labkit drill ${id}`));
  const start = element("div", { class: "lab-start", "data-lab": `drill-${id}` }, note);
  // The ticket comes first. The forms are then for the next drill.
  const ticket = document.querySelector(`[data-application="${name}"]`) ?? element("div", {});
  ticket.removeAttribute("hidden");
  ticket.insertBefore(start, ticket.querySelector(":scope > :not(h2)"));
  if (itemOfLab(`drill-${id}`)) {
    place.before(element("p", { class: "review-way-back" }, linkButton(t("Back to the review"), REVIEW_URL, "small")));
  }
  place.before(ticket, element("h2", {}, t("Next drill")));
  await mountLab(start);
}

/** @param {string} application @param {number} number */
const idOf = (application, number) => (application === "main" ? `${number}` : `${application}-${number}`);

/** @param {Application} application */
function listDrills({ name, topics, drills }) {
  return drills.map(([level, ...causes], index) => ({
    id: idOf(name, index + 1),
    level: String(level),
    topics: causes.map((cause) => topics[cause]),
  }));
}

/** Each list offers only what the lists before it allow. @param {Application[]} applications @param {URLSearchParams} query */
function drawForm(applications, query) {
  const [application, topic, level] = ["application", "topic", "level"].map((name) => element("select", { name }));
  const titles = applications.map(({ name, title }) => new Option(title, name));
  application.append(new Option(t("any"), ""), ...titles);
  select(application, query.get("application"));
  /** @param {string | null} wantedTopic @param {string | null} wantedLevel */
  const narrow = (wantedTopic, wantedLevel) => {
    const drills = applications.filter(({ name }) => [name, ""].includes(application.value)).flatMap(listDrills);
    const topics = drills.flatMap((drill) => drill.topics);
    topic.replaceChildren(new Option(t("any"), ""), ...options(topics, topicTitle));
    select(topic, wantedTopic);
    const ofTopic = drills.filter(({ topics }) => topic.value === "" || topics.includes(topic.value));
    level.replaceChildren(...options(ofTopic.map((drill) => drill.level)));
    select(level, wantedLevel);
    return ofTopic.filter((drill) => drill.level === level.value);
  };
  narrow(query.get("topic"), query.get("level"));
  const drill = element("input", { type: "hidden", name: "drill" });
  const status = element("span", { class: "muted", role: "status" });
  const form = element(
    "form",
    {},
    drill,
    applications.length > 1 ? element("label", {}, t("Application"), application) : "",
    element("label", {}, t("Topic"), topic),
    element("label", {}, t("Level"), level),
    element("button", { class: query.has("drill") ? "button" : "button primary" }, t("Draw a drill")),
    status,
  );
  form.addEventListener("change", () => narrow(topic.value, level.value));
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (form.ariaBusy) return;
    form.ariaBusy = "true";
    const candidates = narrow(topic.value, level.value).map(({ id }) => id);
    const wish = { application: application.value || undefined, topic: topic.value || undefined };
    drill.value = await draw({ ...wish, level: Number(level.value) }, candidates, status);
    form.ariaBusy = null;
    form.submit();
  });
  return form;
}

/**
 * Lets the engine choose by the reader's record. Without a record or an engine, any candidate will do.
 * @param {import("./protocol").TodayRequest["drill"]} drill @param {string[]} candidates @param {HTMLElement} status
 */
async function draw(drill, candidates, status) {
  status.textContent = t("One moment…");
  const asking = askToday({ drill, onProgress: (bytes) => status.replaceChildren(describeDownload(bytes)) });
  const reply = await asking.catch(() => undefined);
  status.textContent = "";
  return reply?.drawn ?? candidates[Math.floor(Math.random() * candidates.length)];
}

/** @param {string} value */
function numberForm(value) {
  const input = element("input", { name: "drill", value, required: "", autocapitalize: "none", spellcheck: "false" });
  const open = element("button", { class: "button" }, t("Open"));
  return element("form", {}, element("label", {}, t("Number"), input), open);
}

/** @param {string[]} values @param {(value: string) => string} titleOf */
const options = (values, titleOf = String) =>
  [...new Set(values)].sort().map((value) => new Option(titleOf(value), value));

/** Selects a value if the list has it, and otherwise the first one. @param {HTMLSelectElement} list @param {string | null} value */
function select(list, value) {
  list.value = value ?? "";
  list.selectedIndex = Math.max(0, list.selectedIndex);
}
