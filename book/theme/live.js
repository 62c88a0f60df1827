// The page of a lab that runs on this machine, live: how each check stands, and what is being said. `labkit book serve`
// tells it; on any other server, and while the lab does not run, the page stays as it is.
"use strict";

(() => {
  const start = document.querySelector(".lab-head code.start");
  const isServed = ["127.0.0.1", "localhost", "[::1]"].includes(location.hostname) && location.protocol === "http:";
  if (!start || !isServed || /print\.html$/.test(location.pathname)) return;
  const lab = start.textContent.trim().split(" ").pop();
  const isKorean = document.documentElement.lang === "ko";
  const word = (english, korean) => (isKorean ? korean : english);
  const said = (text) => (text ? (isKorean ? text.ko : text.en) : "");

  const marks = {
    passed: ["✓", word("done", "완료"), "passed"],
    soFar: ["✓", word("so far", "현재까지 충족"), "passed"],
    notYet: ["…", word("not yet", "아직 아님"), ""],
    failed: ["✗", word("failed", "아직 아님"), "failed"],
    skipped: ["-", word("later", "나중에"), ""],
  };

  const element = (name, className, text) => {
    const made = document.createElement(name);
    made.className = className;
    if (text !== undefined) made.textContent = text;
    return made;
  };

  let panel, summary, figure, drawing, caption;
  const show = () => {
    if (panel) return;
    panel = element("section", "live");
    panel.setAttribute("aria-live", "polite");
    summary = panel.appendChild(element("p", "summary"));
    figure = panel.appendChild(element("figure", "diagram"));
    drawing = figure.appendChild(element("pre", "mermaid"));
    caption = figure.appendChild(element("figcaption", ""));
    figure.hidden = true;
    document.querySelector(".lab-head").after(panel);
  };

  const hide = () => {
    document.querySelectorAll(".live-mark, .live-why").forEach((mark) => mark.remove());
    document.querySelectorAll(".task.live-current").forEach((task) => task.classList.remove("live-current"));
    panel?.remove();
    panel = undefined;
    delete document.documentElement.dataset.live;
  };

  const why = (check) => {
    const inKorean = isKorean && check.inKorean;
    const [expected, actual] = inKorean ? [check.inKorean.expected, check.inKorean.actual] : [check.expected, check.actual];
    return word(`expected ${expected}; found ${actual}`, `기대: ${expected}; 실제: ${actual}`);
  };

  const showCheck = (section, check, isCurrent) => {
    const ids = [...section.querySelectorAll("ul.checks code.id")];
    const line = ids.find((id) => id.textContent === check.id)?.closest("li");
    if (!line) return;
    line.querySelectorAll(".live-mark, .live-why").forEach((old) => old.remove());
    const [sign, name, style] = marks[check.canStillPass ? "notYet" : check.verdict];
    line.prepend(element("span", `badge live-mark ${style}`, `${sign} ${name}`));
    const isOpen = isCurrent && ["failed", "notYet"].includes(check.verdict) && !check.unanswered;
    if (isOpen) line.querySelector(".title").append(element("span", "live-why", why(check)));
  };

  const checks = ({ paused, checked }) => {
    show();
    const done = checked.currentTask === null;
    const state = done ? word("All done.", "모두 끝났습니다.") : paused ? word("Time is paused.", "시간이 멈춰 있습니다.") : word("This lab is running.", "이 실습이 실행 중입니다.");
    const left = Math.ceil(checked.exam?.secondsLeft / 60);
    const points = checked.exam ? word(`${left} min left`, `${left}분 남음`) : word(`${checked.points} of ${checked.pointsMax} points`, `${checked.pointsMax}점 중 ${checked.points}점`);
    summary.replaceChildren(element("span", "dot"), `${state} `, element("span", `badge ${done ? "passed" : ""}`, points));
    checked.tasks.forEach((task, index) => {
      const section = document.getElementById(`task-${task.id}`);
      if (!section) return;
      section.classList.toggle("live-current", index === checked.currentTask);
      task.checks.forEach((check) => showCheck(section, check, index === checked.currentTask));
    });
    document.documentElement.dataset.live = `${checked.points}`;
  };

  const diagram = ({ mermaid, messages }) => {
    if (!panel || messages === 0) return;
    figure.hidden = false;
    caption.textContent = word(`Said in your lab so far: ${messages} messages`, `지금까지 내 실습에서 오간 메시지 ${messages}개`);
    drawing.dataset.source = mermaid;
    // The newest is at the end: it stays in sight, unless the reader has gone up.
    const isAtEnd = drawing.scrollTop + drawing.clientHeight >= drawing.scrollHeight - 40;
    window.labkit?.draw(drawing).then(() => { if (isAtEnd) drawing.scrollTop = drawing.scrollHeight; });
  };

  const refused = () => {
    show();
    summary.textContent = word(
      "To see your running lab here, open the address that labkit book serve printed.",
      "실행 중인 실습을 여기서 보려면 labkit book serve가 출력한 주소를 여세요.",
    );
  };

  const listen = () => {
    let token = "";
    try { token = localStorage.getItem("labkit-token") ?? ""; } catch { /* local storage is unavailable */ }
    const query = new URLSearchParams({ lang: isKorean ? "ko" : "en", token });
    const events = new EventSource(`/live/${encodeURIComponent(lab)}?${query}`);
    events.addEventListener("checks", (event) => checks(JSON.parse(event.data)));
    events.addEventListener("diagram", (event) => diagram(JSON.parse(event.data)));
    events.addEventListener("idle", hide);
    events.addEventListener("error", () => {
      hide();
      // The browser reconnects after a network error, but not after a refusal.
      if (events.readyState === EventSource.CLOSED) refused();
    });
  };

  // Other web servers have no /live.
  const isLabkit = (answer) => answer.headers.get("server") === "labkit";
  fetch(location.pathname, { method: "HEAD" }).then((answer) => { if (isLabkit(answer)) listen(); }, () => {});
})();
