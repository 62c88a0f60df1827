// The keys of the desk: a letter presses the button that names it, and a digit marks the difference with that number.

/** @param {string | undefined} number */
function showLine(number) {
  document.querySelector(`[data-mark="${number}"]`)?.scrollIntoView({ block: "center" });
}

document.addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.repeat) return;
  // With a Korean input method, only the code has the Latin letter.
  const key = /^[a-z\d]$/i.test(event.key) ? event.key : event.code.replace(/^Key/, "");
  if (!/^[a-z\d]$/i.test(key)) return;
  const control = document.querySelector(`[aria-keyshortcuts="${key}" i], [data-number="${key}"]`);
  if (control instanceof HTMLElement) {
    event.preventDefault();
    control.focus();
    control.click();
  }
});

document.addEventListener("focusin", ({ target }) => {
  if (target instanceof HTMLInputElement) showLine(target.dataset.number);
});

// A second key press must not decide the same submission again.
let isSent = false;
document.addEventListener("submit", (event) => {
  if (isSent) event.preventDefault();
  isSent = true;
});
addEventListener("pageshow", () => {
  isSent = false;
});

showLine("1");
