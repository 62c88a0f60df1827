// Explains the part of the picture that the reader has selected.

import { t } from "../book/messages.js";
import { element } from "../book/page.js";
import { nameOf, stateOf } from "./captions.js";
import { kindOf } from "./frames.js";

/** @typedef {{label: string, run: () => void}} Action */

/** @type {Record<string, string>} */
const DESCRIPTIONS = {
  client: t("A program outside the cluster. It sends requests and waits for the responses."),
  apiServer: t("Checks each request, stores objects in etcd, and notifies the components that watch them."),
  etcd: t("A member of the cluster's database. A write is committed when a majority of the members has stored it."),
  controllerManager: t(
    "Runs the controllers. Each one compares the desired state with the actual state and corrects the difference.",
  ),
  scheduler: t("Chooses a node for each Pod that has none."),
  program: t("A program in JavaScript that runs as a part of the control plane."),
  cloudControllerManager: t(
    "The cloud controller manager. It initializes nodes, and creates routes and load balancers in the cloud.",
  ),
  cloud: t("The API of the cloud in which the nodes run."),
  node: t("A machine that runs Pods. Its status is the one that the API reports."),
  "node/": t("These Pods exist in the API, but have no node yet."),
  kubelet: t("Starts the containers of the Pods that are assigned to its node, and reports their status."),
  kubeProxy: t("Writes the rules that forward a Service's address to its Pods."),
  cri: t("Runs sandboxes and containers for the kubelet."),
  cni: t("Gives each Pod its network and its address."),
  csi: t("Mounts the volumes of its driver."),
  devicePlugin: t("Offers the node's GPUs to the kubelet."),
  pod: t("One or more containers on a node. The status is the one that the API reports, even if the node is down."),
};

/**
 * Returns the content of the inspector.
 * @param {string} id
 * @param {import("./frames.js").Part} part
 * @param {import("./frames.js").Roster} roster
 * @param {Action[]} actions
 */
export function describePart(id, part, roster, actions) {
  const isPod = kindOf(id) === "pod";
  const state = [stateOf(id, part), isPod && part.on].filter(Boolean).join(" · ");
  const buttons = actions.map(({ label, run }) => {
    const button = element("button", { type: "button" }, label);
    button.addEventListener("click", run);
    return button;
  });
  return [
    element("strong", {}, isPod ? id.slice("pod/".length) : nameOf(id, roster)),
    element("small", {}, state),
    element("p", {}, DESCRIPTIONS[id === "node/" ? id : kindOf(id)]),
    element("div", { class: "offers" }, ...buttons),
  ];
}
