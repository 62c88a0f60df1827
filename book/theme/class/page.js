// The page of a class, to which its links lead. It shows the wall to an instructor, and lets a student join.

import { MEMBER_KEY, member } from "../book/membership.js";
import { localized, t } from "../book/messages.js";
import { element, inSession, store } from "../book/page.js";
import { lacksEngine } from "../engine/edition.js";
import { button, messageOf, prose } from "../lab/controls.js";
import { missingEngineNotice } from "../lab/unavailable.js";
import { post, statusOf } from "./api.js";
import { classId, rememberClass } from "./move.js";
import { form, loadClassStyle, loadDialogStyle } from "./parts.js";

/** @import { Welcome } from "./protocol" */

/** Session storage keeps a link for a reload or another language, but not for the next user of this computer. */
const LINK_KEY = `${MEMBER_KEY}:link`;

/** A workshop's code is much shorter than a token. */
const CODE_LENGTH_MAX = 7;

const forgetLink = () => inSession((storage) => storage.removeItem(LINK_KEY));

/** Moves the token out of the address bar, where a projector or a bookmark would show it. */
function takeLink() {
  const fragment = /^#(join|staff)=/.test(location.hash) && location.hash.slice(1);
  if (fragment) {
    inSession((storage) => storage.setItem(LINK_KEY, fragment));
    history.replaceState(null, "", location.pathname);
  }
  return new URLSearchParams(fragment || inSession((storage) => storage.getItem(LINK_KEY)) || "");
}

/** @param {HTMLElement} place */
export async function mount(place) {
  if (document.documentElement.classList.contains("print")) return;
  const link = takeLink();
  const [staff, invitation] = [link.get("staff"), link.get("join")];
  if (!staff && !invitation && !member) return;
  await Promise.all([loadClassStyle(), loadDialogStyle()]);
  if (staff) return (await import("./wall.js")).showWall(staff, forgetLink);
  const card = element("div", { class: "class-card" });
  place.replaceChildren(invitation ? card : "");
  if (member) {
    const { overview } = await import("./overview.js");
    place.append(await overview(member));
  }
  if (invitation) await invite(card, invitation);
}

/** @param {HTMLElement} card @param {string} token @returns {Promise<void>} */
async function invite(card, token) {
  /** @type {Welcome} */
  let reply;
  try {
    reply = await post(token, "join", {});
  } catch (error) {
    const isDead = statusOf(error) === 401;
    if (isDead) forgetLink();
    const again = isDead ? "" : button(t("Try again"), () => invite(card, token));
    const retry = token.length <= CODE_LENGTH_MAX ? codeForm(card) : again;
    return card.replaceChildren(element("p", { class: "notice failed", role: "alert" }, messageOf(error)), retry);
  }
  if (member) {
    // A new link for the same student replaces a revoked one.
    if ("id" in reply && reply.id === member.id && (classId() ?? reply.class) === reply.class) return join(reply);
    const text = t(
      "This browser has already joined as {name}. If that is not you, leave the class below, and then join.",
      { name: member.name },
    );
    return card.replaceWith(element("p", { class: "notice warning", role: "alert" }, text));
  }
  const name = element("input", { required: "", pattern: ".*\\S.*", maxlength: "60", autocomplete: "name" });
  const joinWithName = async () => join(await post(token, "join", { name: name.value.trim() }));
  const text = t("Your instructor will see your name and your work in the labs. The details are below.");
  const advice = t("You need labkit on your computer. Join here to get your `labkit join` command for the terminal.");
  card.replaceChildren(
    element("h2", {}, localized(reply.course)),
    (await lacksEngine()) ? missingEngineNotice(prose(advice)) : "",
    element("p", {}, text),
    "needsName" in reply
      ? form([element("label", {}, t("Your name"), name)], t("Join the class"), joinWithName)
      : form([], t("Join as {name}", { name: reply.name }), async () => join(reply)),
  );
  name.focus();
}

/** @param {HTMLElement} card */
function codeForm(card) {
  const code = element("input", { required: "", pattern: "[A-Za-z0-9]{3}[\\- ]?[A-Za-z0-9]{3}", autocomplete: "off" });
  return form([element("label", {}, t("Code of the workshop"), code)], t("Try again"), () => invite(card, code.value));
}

/** @param {Welcome} reply */
function join(reply) {
  if ("needsName" in reply) return;
  const { token, id, name } = reply;
  if (!store(MEMBER_KEY, JSON.stringify({ token, id, name }))) {
    throw new Error(t("The browser does not let this page save data."));
  }
  rememberClass(reply.class);
  forgetLink();
  location.reload();
}
