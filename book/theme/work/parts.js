// Small parts that Today and the review share.

import { plural, t } from "../book/messages.js";
import { bookUrl, element } from "../book/page.js";
import { prose } from "../lab/controls.js";
import { dayOf } from "./days.js";

/** @param {string} label @param {string} href */
export const linkButton = (label, href, classes = "") => element("a", { class: `button ${classes}`, href }, label);

/** @param {{ title: string, href: string }} section The engine's links are relative to the book. */
export const sectionLink = ({ title, href }) => element("a", { href: new URL(href, bookUrl).href }, ...prose(title));

/** @param {{ due: string, count: number }} next */
export function describeNextReview({ due, count }) {
  return t("Your next review is {day}, with {items}.", { day: dayOf(due), items: countItems(count) });
}

/** @param {number} count */
const countItems = (count) => plural("{count} item", "{count} items", count);

/** @param {{ loaded: number, total: number }} bytes */
export function describeDownload({ loaded, total }) {
  if (loaded >= total) return t("One moment…");
  return `${t("Downloading the cluster")}: ${(loaded / 1e6).toFixed(1)} / ${(total / 1e6).toFixed(1)} MB`;
}

/** Fetches another page of the book. Its links are made absolute, so that a part of it can be shown here. @param {string} href */
export async function fetchPage(href) {
  const url = new URL(href, bookUrl);
  const response = await fetch(url).catch(() => undefined);
  if (!response?.ok) throw new Error(t("This question could not be downloaded. Check your connection and try again."));
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  for (const name of ["href", "src"]) {
    for (const link of page.querySelectorAll(`main [${name}]`)) {
      const address = link.getAttribute(name) ?? "";
      if (URL.canParse(address, url)) link.setAttribute(name, new URL(address, url).href);
    }
  }
  return page;
}
