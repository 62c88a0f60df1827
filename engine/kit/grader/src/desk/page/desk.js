// The keys of the desk: a letter presses the button that names it, and a digit marks the difference with that number.
// Forms are sent without loading a page, so that whatever they have not changed keeps its scroll position.

/** @typedef {(fields: URLSearchParams) => Promise<string>} Send Sends a form, and resolves to the page that follows. */

/** @type {Send} */
let send = async (fields) => {
  const response = await fetch("act", { method: "POST", body: fields });
  if (!response.ok) throw new TypeError(response.statusText);
  return response.text();
};

/** @param {string | undefined} number */
function showLine(number) {
  document.querySelector(`[data-mark="${number}"]`)?.scrollIntoView({ block: "center" });
}

/** Replaces the page, but for the parts whose `data-keep` is the same in both. @param {string} html */
function show(html) {
  const page = new DOMParser().parseFromString(html, "text/html");
  const focused = document.activeElement?.id;
  const marksTop = document.getElementById("marks")?.scrollTop ?? 0;
  const kept = [...document.querySelectorAll("[data-keep]")].map((part) => ({ part, top: part.scrollTop }));
  document.documentElement.lang = page.documentElement.lang;
  document.title = page.title;
  document.body.replaceChildren(...page.body.childNodes);
  for (const { part, top } of kept) {
    const key = CSS.escape(part.getAttribute("data-keep") ?? "");
    document.querySelector(`[data-keep="${key}"]`)?.replaceWith(part);
    part.scrollTop = top;
  }
  if (kept.some(({ part }) => part.isConnected && part.matches(".files"))) {
    document.getElementById("marks")?.scrollTo({ top: marksTop });
  } else {
    showLine("1");
  }
  if (focused) document.getElementById(focused)?.focus();
}

/** A `TypeError` is the browser's own, whose message does not help. @param {unknown} error */
function showFailure(error) {
  const failure = document.getElementById("failure");
  if (!failure) return;
  if (error instanceof Object && "message" in error && !(error instanceof TypeError)) {
    failure.textContent = String(error.message);
  }
  failure.hidden = false;
}

document.addEventListener("submit", async (event) => {
  event.preventDefault();
  // A second key press must not decide the same submission again.
  if (document.body.ariaBusy || !(event.target instanceof HTMLFormElement)) return;
  const fields = new URLSearchParams();
  for (const [name, value] of new FormData(event.target, event.submitter)) fields.append(name, String(value));
  document.body.ariaBusy = "true";
  await send(fields).then(show).catch(showFailure);
  document.body.ariaBusy = null;
});

/** @param {KeyboardEvent} event */
function findControl(event) {
  // With a Korean input method, only the code has the Latin letter.
  const key = /^[a-z\d]$/i.test(event.key) ? event.key : event.code.replace(/^Key/, "");
  if (/^\d$/.test(key)) return document.querySelector(`[data-number="${key}"]`);
  if (!/^[a-z]$/i.test(key)) return null;
  const shifted = event.shiftKey ? document.querySelector(`[aria-keyshortcuts="Shift+${key}" i]`) : null;
  return shifted ?? document.querySelector(`[aria-keyshortcuts="${key}" i]`);
}

document.addEventListener("keydown", (event) => {
  const { target } = event;
  if (target instanceof HTMLElement && target.matches("textarea, input:not([type=checkbox])")) {
    if (event.key === "Escape") target.blur();
    // Enter saves a comment, as it does the other fields.
    if (event.key === "Enter" && target instanceof HTMLTextAreaElement && !event.shiftKey && !event.isComposing) {
      event.preventDefault();
      target.form?.querySelector("button")?.click();
    }
    return;
  }
  if (event.ctrlKey || event.metaKey || event.altKey || event.repeat || document.querySelector(":popover-open")) return;
  const control = findControl(event);
  if (!(control instanceof HTMLElement)) return;
  event.preventDefault();
  control.closest("details")?.setAttribute("open", "");
  control.focus();
  if (control instanceof HTMLInputElement && control.type !== "checkbox") control.select();
  else control.click();
});

document.addEventListener("focusin", ({ target }) => {
  if (target instanceof HTMLInputElement) showLine(target.dataset.number);
});

// In a frame, the wall gives the first page, and sends the forms with its own token.
addEventListener("desk-connect", (event) => {
  const { detail } = /** @type {CustomEvent<{ send: Send, html: string }>} */ (event);
  send = detail.send;
  show(detail.html);
});

showLine("1");
