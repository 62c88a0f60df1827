// Explains the part of the picture that the reader has selected.

import { element, word } from "../book/page.js";
import { nameOf, stateOf } from "./captions.js";
import { kindOf } from "./frames.js";

/** @typedef {{label: string, run: () => void}} Action */

/** @type {Record<string, string>} */
const DESCRIPTIONS = {
  client: word(
    "A program outside the cluster. It sends requests and waits for the responses.",
    "클러스터 밖의 프로그램입니다. 요청을 보내고 응답을 기다립니다.",
  ),
  apiServer: word(
    "Checks each request, stores objects in etcd, and notifies the components that watch them.",
    "요청을 검사하고, 오브젝트를 etcd에 저장하고, watch 중인 컴포넌트에 변경을 알립니다.",
  ),
  etcd: word(
    "A member of the cluster's database. A write is committed when a majority of the members has stored it.",
    "클러스터 데이터베이스의 멤버입니다. 멤버의 과반수가 저장해야 쓰기가 커밋됩니다.",
  ),
  controllerManager: word(
    "Runs the controllers. Each one compares the desired state with the actual state and corrects the difference.",
    "컨트롤러를 실행합니다. 각 컨트롤러는 원하는 상태와 실제 상태를 비교해 차이를 바로잡습니다.",
  ),
  scheduler: word("Chooses a node for each Pod that has none.", "노드가 없는 Pod마다 노드를 고릅니다."),
  cloudControllerManager: word(
    "The cloud controller manager. It initializes nodes, and creates routes and load balancers in the cloud.",
    "클라우드 컨트롤러 매니저입니다. 노드를 초기화하고, 클라우드에 라우트와 로드 밸런서를 만듭니다.",
  ),
  cloud: word("The API of the cloud in which the nodes run.", "노드가 실행되는 클라우드의 API입니다."),
  node: word(
    "A machine that runs Pods. Its status is the one that the API reports.",
    "Pod를 실행하는 머신입니다. 표시된 상태는 API가 알려 주는 값입니다.",
  ),
  "node/": word(
    "These Pods exist in the API, but have no node yet.",
    "API에는 있지만 아직 노드가 정해지지 않은 Pod입니다.",
  ),
  kubelet: word(
    "Starts the containers of the Pods that are assigned to its node, and reports their status.",
    "자기 노드에 배정된 Pod의 컨테이너를 시작하고 상태를 보고합니다.",
  ),
  kubeProxy: word(
    "Writes the rules that forward a Service's address to its Pods.",
    "서비스 주소를 Pod로 전달하는 규칙을 설정합니다.",
  ),
  cri: word(
    "Runs sandboxes and containers for the kubelet.",
    "kubelet의 요청에 따라 샌드박스와 컨테이너를 실행합니다.",
  ),
  cni: word("Gives each Pod its network and its address.", "Pod마다 네트워크와 주소를 설정합니다."),
  csi: word("Mounts the volumes of its driver.", "드라이버의 볼륨을 마운트합니다."),
  devicePlugin: word("Offers the node's GPUs to the kubelet.", "노드의 GPU를 kubelet에 알립니다."),
  pod: word(
    "One or more containers on a node. The status is the one that the API reports, even if the node is down.",
    "한 노드에서 실행되는 하나 이상의 컨테이너입니다. 노드가 중지되었더라도 API가 알려 주는 상태를 표시합니다.",
  ),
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
