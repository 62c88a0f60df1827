// Prepares offline visits: stores this page and the files that labs need, and installs the service worker.

import { fetchEdition, siteUrl } from "./edition.js";

/** Rejects if the browser has no storage for this site. */
export async function storeBook() {
  const { id, assets } = await fetchEdition();
  // service-worker.js finds the cache by this prefix.
  const prefix = `labkit pages ${siteUrl.pathname} `;
  const cache = await caches.open(prefix + id);
  for (const name of await caches.keys()) {
    if (name.startsWith(prefix) && name !== prefix + id) await caches.delete(name);
  }
  await navigator.serviceWorker.register(new URL("service-worker.js", siteUrl));
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  const urls = [location.pathname, ...loaded, ...assets].map((path) => new URL(path, siteUrl).href);
  // One at a time, so that the reader's own requests do not wait.
  for (const url of new Set(urls)) {
    if (!url.startsWith(siteUrl.href) || (await cache.match(url))) continue;
    const response = await fetch(url, { cache: "no-cache" });
    if (response.ok) await cache.put(url, response);
  }
}
