// Leads a returning reader from the home page to Today, and to the lab that is next.

import { plural, t } from "../book/messages.js";
import { element } from "../book/page.js";
import { stateOfWork } from "../lab/keeping.js";
import { askToday, hasHistory, lastReply } from "./ask-today.js";
import { countDue } from "./days.js";
import { courseLinks, describeLab } from "./lab-table.js";
import { TODAY_URL } from "./review-run.js";

/** @param {HTMLElement} actions The buttons of `{{begin}}`. */
export function mount(actions) {
  if (document.documentElement.classList.contains("print")) return;
  const welcome = element("a", { class: "welcome", href: TODAY_URL });
  const show = async () => {
    if (!hasHistory()) return;
    const open = element("span", { class: "button primary" }, t("Open Today"));
    const text = element("span", {}, element("strong", {}, t("Welcome back")), describeReview());
    welcome.replaceChildren(text, open);
    (document.querySelector(".doors") ?? actions).before(welcome);
    await offerNextLab(actions.querySelector("a.begin"));
  };
  addEventListener("pageshow", show);
  return show();
}

function describeReview() {
  const review = lastReply()?.review;
  const count = review ? countDue(review) : 0;
  if (count === 0) return t("See your next lab, your review and what you know so far.");
  return plural("{count} item is due for a short review.", "{count} items are due for a short review.", count);
}

/** @param {Element | null} button */
async function offerNextLab(button) {
  const labs = courseLinks().map(describeLab);
  // A reader who has only answered quizzes has not downloaded the engine.
  if (!labs.some(({ progress }) => progress)) return;
  const reply = await askToday().catch(lastReply);
  const next = labs.find(({ lab }) => lab === reply?.nextLab);
  if (!next || !button) return;
  const name = next.number || next.title;
  button.setAttribute("href", next.href);
  button.classList.replace("primary", "continues");
  const isGone = next.progress && (await stateOfWork(next.lab)) === "gone";
  button.textContent = isGone ? t("Start lab {name} again", { name }) : t("Continue with lab {name}", { name });
}
