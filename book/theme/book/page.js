// Functions that all scripts of the book share: the address of the page, elements, and local storage.

import { t } from "./messages.js";

/** The folder of the book in this language. */
export const bookUrl = new URL(document.documentElement.dataset.book ?? "./", location.href);

/** The folder that contains all languages and `assets/`. */
export const siteUrl = new URL("../", bookUrl);

/** In the address of a lab's page, this comes before the work that a link contains. See lab/link.js. */
export const COPY_PREFIX = "#copy=";

/** Whether this page shows a copy of somebody's work. Such a page stores nothing and downloads nothing. */
export const isCopy = location.hash.startsWith(COPY_PREFIX);

/**
 * Creates an element. Children that are strings become text, never markup.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children
 */
export function element(tag, attributes = {}, ...children) {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}

/**
 * Creates an icon from a path on a grid of 24 by 24.
 * @param {string} path
 */
export function icon(path) {
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  svg.setAttribute("class", "icon");
  svg.setAttribute("viewBox", "0 0 24 24");
  svg.setAttribute("aria-hidden", "true");
  svg.appendChild(document.createElementNS(svg.namespaceURI, "path")).setAttribute("d", path);
  return svg;
}

/** @type {Map<string, Promise<void>>} */
const loading = new Map();

/**
 * Adds an element that loads a file, unless an earlier call has loaded that file.
 * @param {string} url
 * @param {HTMLElement} loader
 */
function loadOnce(url, loader) {
  /** @type {Promise<void>} */
  const loaded =
    loading.get(url) ??
    new Promise((resolve, reject) => {
      loader.onload = () => resolve();
      loader.onerror = () => {
        loading.delete(url);
        loader.remove();
        reject(new Error(t("Cannot load {url}", { url })));
      };
      document.head.append(loader);
    });
  loading.set(url, loaded);
  return loaded;
}

/** @param {URL} url */
export function loadStyle(url) {
  return loadOnce(url.href, element("link", { rel: "stylesheet", href: url.href }));
}

/**
 * Loads a script that is not a module. Unlike `fetch`, this also works without a server.
 * @param {URL} url
 */
export function loadScript(url) {
  return loadOnce(url.href, element("script", { src: url.href }));
}

/**
 * Reads from local storage. Returns `null` if the key is missing or storage is forbidden.
 * @param {string} key
 */
export function stored(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/**
 * Writes to local storage; `null` removes the key. Returns false if storage is full or forbidden, and in a copy.
 * @param {string} key
 * @param {string | null} value
 */
export function store(key, value) {
  if (isCopy) return false;
  try {
    if (value === null) localStorage.removeItem(key);
    else localStorage.setItem(key, value);
    return true;
  } catch {
    return false;
  }
}

/** Uses session storage, unless the browser forbids it. @template T @param {(storage: Storage) => T} use */
export function inSession(use) {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

/** Whether `labkit book serve` serves this page. */
export async function isServedByLabkit() {
  if (location.protocol !== "http:") return false;
  const response = await fetch(location.pathname, { method: "HEAD", cache: "no-store" }).catch(() => null);
  return response?.headers.get("server") === "labkit";
}
