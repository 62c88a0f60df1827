// Follows a class to a new address. A browser keeps its storage for each address apart, so only a page that is still open at
// the former one has the member's link and the unsent work.

import { MEMBER_KEY, member } from "../book/membership.js";
import { t } from "../book/messages.js";
import { element, store, stored } from "../book/page.js";
import { openDialog } from "../lab/controls.js";
import { read, request } from "./api.js";
import { sendAllTo } from "./outbox.js";
import { form } from "./parts.js";

const CLASS_KEY = `${MEMBER_KEY}:id`;

/** The identity of the member's class, which is the same at any address. */
export const classId = () => stored(CLASS_KEY);

/** @param {string | null} id */
export const rememberClass = (id) => id !== classId() && store(CLASS_KEY, id);

export function askForAddress() {
  const address = element("input", { required: "", autocomplete: "off", autocapitalize: "off", spellcheck: "false" });
  const text = t(
    "If your instructor has given you a new link, enter it here. You stay the same student, and your unsent work goes along.",
  );
  const move = form([element("label", {}, t("New link or address"), address)], t("Go there"), () =>
    moveTo(address.value),
  );
  openDialog(t("Has the class moved?"), element("p", {}, text), move).classList.add("class-wide");
}

/** @param {string} typed */
async function moveTo(typed) {
  const server = await findClass(typed.trim());
  await sendAllTo(server);
  location.assign(`${server}#join=${member?.token}`);
}

/** The link may end with a code or a page. No token is sent before the class is recognized. @param {string} link */
async function findClass(link) {
  const full = link.includes("://") ? link : `http://${link}`;
  if (!URL.canParse(full)) throw new Error(t("This is not a link."));
  const { origin, pathname } = new URL(full);
  const folders = pathname.split("/").filter(Boolean);
  for (let count = 0; count <= folders.length; count++) {
    const server = new URL([origin, ...folders.slice(0, count), ""].join("/"));
    /** @type {import("./protocol").Identity | undefined} */
    const identity = await request("", "identity", { server }).then(read, () => undefined);
    if (identity?.class === classId()) return server;
    if (identity) throw new Error(t("This link belongs to another class."));
  }
  throw new Error(t("No class server answers at this address."));
}
