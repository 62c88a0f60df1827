// Answers requests from the browser's storage if the server cannot be reached. The server always comes first, so that a
// new edition of the book appears at once. `labkit book build` puts this file at the root of the site, which is its scope.

/** @typedef {Event & {request: Request, respondWith(response: Promise<Response>): void}} RequestEvent */

/** A stored file is used if the server has not answered after this time. */
const PATIENCE_MS = 4000;

const GATEWAY_ERRORS = [502, 503, 504];

const site = new URL("./", location.href);

self.addEventListener("fetch", (untyped) => {
  const event = /** @type {RequestEvent} */ (untyped);
  const { method, url, headers } = event.request;
  // The replies of a class server belong to one student, and an old one is worse than none.
  if (headers.has("Authorization")) return;
  // An exam has a worker of its own, which only the members of its class install.
  if (url.startsWith(`${site.href}class/exam/`)) return;
  // download.js stores the module.
  if (method === "GET" && url.startsWith(site.href) && !url.endsWith(".bin")) event.respondWith(respond(event.request));
});

/** @param {Request} request */
async function respond(request) {
  const cache = await openCache().catch(() => undefined);
  const url = request.url.replace(/[?#].*/, "");
  const fresh = fetch(request).then((response) => {
    if (response.status === 200) cache?.put(url, response.clone()).catch(() => {});
    return response;
  });
  // A folder and its index.html are the same page.
  const alias = url.endsWith("/") ? `${url}index.html` : url.replace(/index\.html$/, "");
  const stored = (await cache?.match(url)) ?? (await cache?.match(alias));
  if (!stored) return fresh;
  const patience = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS, stored));
  // A proxy answers like this for a server that has stopped.
  const usable = fresh.then((response) => (GATEWAY_ERRORS.includes(response.status) ? stored : response));
  return Promise.race([usable.catch(() => stored), patience]);
}

/** Opens the cache that offline.js has created. */
async function openCache() {
  const name = (await caches.keys()).findLast((name) => name.startsWith(`labkit pages ${site.pathname} `));
  return name ? caches.open(name) : undefined;
}
