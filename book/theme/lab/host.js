// Finds the program that runs the labs of this book: `labkit book serve` if it serves the page, or else the engine in a
// worker. Both speak the same protocol.

import { t } from "../book/messages.js";
import { isCopy, isServedByLabkit, stored } from "../book/page.js";
import { connect, findEngine, prepare } from "../engine/connect.js";
import { runsLab } from "../engine/edition.js";

/** @import { Connection, Host, Listener } from "./connection" */

/** @returns {Promise<Host | null>} */
export async function findHost() {
  /** @type {Host} */
  const server = { isNative: true, downloadBytes: 0, canRun: () => true, connect: openSocket };
  if (!isCopy) return (await isServedByLabkit()) ? server : findWorkerHost();
  // The server runs a copy only of a question of the practice exam.
  const isQuestion = new URLSearchParams(location.search).has("question");
  return isQuestion && (await isServedByLabkit()) ? server : findWorkerHost();
}

/** @returns {Promise<import("./connection").WorkerHost | null>} */
async function findWorkerHost() {
  const engine = await findEngine();
  if (!engine) return null;
  return {
    isNative: false,
    release: engine.release,
    downloadBytes: engine.bytes,
    canRun: (lab) => engine.labs.some((entry) => runsLab(entry, lab)),
    prepare,
    connect,
  };
}

/** @param {Listener} listener @returns {Connection} */
function openSocket({ onMessage, onClose }) {
  const token = new URLSearchParams(location.hash.slice(1)).get("token") ?? stored("labkit-token") ?? "";
  const socket = new WebSocket(`ws://${location.host}/lab?${new URLSearchParams({ token })}`);
  const opened = new Promise((resolve) => socket.addEventListener("open", resolve));
  // A browser does not tell a page whether the server has refused the token or has gone.
  const message = t("Check that labkit book serve is running, and open the address that it printed.");
  socket.onmessage = (event) => onMessage(JSON.parse(event.data));
  socket.onclose = () => onClose({ reason: "disconnected", message });
  return {
    send: (sent) => void opened.then(() => socket.send(JSON.stringify(sent))),
    close() {
      socket.onmessage = socket.onclose = null;
      socket.close();
    },
  };
}
