// A browser loses the cookie that opens an exam's pages when it restarts. The server then answers with a page that has only
// this script, which gets a new cookie with the member's link. Counterpart: `engine/kit/class/src/routes/exams.rs`.

/** If the browser refuses cookies, the page must not reload forever. */
const RETRY_MS = 5000;
const TRIED_KEY = "labkit-exam-renewed";

const root = new URL("../../", import.meta.url);
/** @type {import("../book/membership.js").Member | null} */
const member = JSON.parse(localStorage.getItem(`labkit-class:${root.pathname}`) ?? "null");

if (member && Math.abs(Date.now() - Number(sessionStorage.getItem(TRIED_KEY))) > RETRY_MS) {
  sessionStorage.setItem(TRIED_KEY, String(Date.now()));
  document.body.hidden = true;
  const options = { method: "POST", headers: { Authorization: `Bearer ${member.token}` } };
  const response = await fetch(new URL("class/join", root), options).catch(() => undefined);
  if (response?.ok) location.reload();
  else document.body.hidden = false;
}

export {};
