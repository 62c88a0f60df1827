// The tab with the picture of the cluster. The picture is loaded when the tab is first opened.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";

/** @param {import("./session.js").Session} session @param {import("./notices.js").Notices} notices @returns {import("./tabs.js").Pane} */
export function picturePane(session, notices) {
  const pane = element("div", { class: "lab-picture" });
  /** @type {import("./protocol").PictureView | null | undefined} */
  let firstView;
  const load = async () => {
    const { mount } = await import("../picture/live.js");
    const picture = await mount(pane, { request: (request) => session.request(request), firstView });
    session.on("started", () => picture.reset());
    return picture;
  };
  /** @type {ReturnType<typeof load> | undefined} */
  let picture;
  const update = () => {
    const isActive = session.isRunning && !pane.hidden;
    if (isActive) picture ??= load();
    notices.attempt(async () => (await picture)?.setActive(isActive));
  };
  session.on("started", (started) => {
    firstView = started.picture;
    update();
  });
  session.on("interrupted", update);
  return { title: t("Cluster"), icon: "cluster", element: pane, setVisible: update };
}
