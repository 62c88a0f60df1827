// The words of the picture: the names and states of its parts, and a sentence about each frame.

import { word } from "../book/page.js";
import { AGENTS, instanceOf, kindOf } from "./frames.js";

/** @typedef {import("./frames.js").Frame} Frame */
/** @typedef {import("./frames.js").Part} Part */

/** @type {Record<string, string>} */
const NAMES = {
  apiServer: word("API server", "API 서버"),
  controllerManager: word("Controller manager", "컨트롤러 매니저"),
  scheduler: word("Scheduler", "스케줄러"),
  cloudControllerManager: word("Cloud controller", "클라우드 컨트롤러"),
  cloud: word("Cloud", "클라우드"),
  kubelet: "kubelet",
  kubeProxy: "kube-proxy",
  cri: word("Container runtime", "컨테이너 런타임"),
  cni: word("CNI plugin", "CNI 플러그인"),
  csi: word("CSI plugin", "CSI 플러그인"),
  devicePlugin: word("Device plugin", "디바이스 플러그인"),
};

/** @type {Record<string, string>} */
const STATES = {
  down: word("down", "중지됨"),
  paused: word("paused", "일시 정지"),
  hidden: word("state hidden", "상태 숨김"),
  leader: word("leader", "리더"),
  follower: word("follower", "팔로워"),
  preCandidate: word("pre-candidate", "예비 후보"),
  candidate: word("candidate", "후보"),
};

const OBJECT_KINDS =
  `Pod Node Namespace Service Deployment ReplicaSet StatefulSet DaemonSet Job CronJob ConfigMap Secret
  ServiceAccount EndpointSlice PersistentVolume PersistentVolumeClaim PodDisruptionBudget HorizontalPodAutoscaler
  Role RoleBinding ClusterRole ClusterRoleBinding CustomResourceDefinition CertificateSigningRequest`.split(/\s+/);

/** @type {Record<string, string>} By the first word of a message, or the verb of a fault. `#` stands for the object. */
const MESSAGES = {
  POST: word("Asks to create the #.", "# 생성을 요청합니다."),
  PUT: word("Asks to update the #.", "# 수정을 요청합니다."),
  PATCH: word("Asks to update the #.", "# 수정을 요청합니다."),
  DELETE: word("Asks to delete the #.", "# 삭제를 요청합니다."),
  GET: word("Reads the #.", "# 조회를 요청합니다."),
  LIST: word("Lists the # objects.", "# 목록을 요청합니다."),
  status: word("Reports the status of the #.", "#의 상태를 보고합니다."),
  binding: word("Assigns the Pod to a node.", "Pod를 노드에 배정합니다."),
  eviction: word("Asks to evict the Pod.", "Pod의 축출을 요청합니다."),
  scale: word("Changes the number of replicas of the #.", "#의 레플리카 수를 바꿉니다."),
  ADDED: word("A watch event reports a new #.", "watch 이벤트로 새 # 오브젝트를 알립니다."),
  MODIFIED: word("A watch event reports that the # has changed.", "watch 이벤트로 # 변경을 알립니다."),
  DELETED: word("A watch event reports that the # is gone.", "watch 이벤트로 # 삭제를 알립니다."),
  Schedule: word(
    "The scheduler filters and scores the nodes for a Pod.",
    "스케줄러가 Pod를 놓을 노드를 필터링하고 점수를 매깁니다.",
  ),
  RunPodSandbox: word("The runtime prepares the Pod and its network.", "런타임이 Pod와 그 네트워크를 준비합니다."),
  PullImage: word("The runtime pulls an image.", "런타임이 이미지를 내려받습니다."),
  CreateContainer: word("The runtime creates a container.", "런타임이 컨테이너를 만듭니다."),
  StartContainer: word("The kubelet starts a container.", "kubelet이 컨테이너를 시작합니다."),
  StopContainer: word("The kubelet stops a container.", "kubelet이 컨테이너를 중지합니다."),
  ContainerDied: word("The process of a container has exited.", "컨테이너의 프로세스가 종료되었습니다."),
  ADD: word("The runtime asks for the Pod's network.", "런타임이 Pod의 네트워크 설정을 요청합니다."),
  DEL: word("The runtime gives the Pod's network back.", "런타임이 Pod의 네트워크 해제를 요청합니다."),
  NodeStageVolume: word("Mounts a volume on the node.", "볼륨을 노드에 마운트합니다."),
  NodePublishVolume: word("Mounts a volume for a Pod.", "볼륨을 Pod에 마운트합니다."),
  NodeUnpublishVolume: word("Unmounts a volume of a Pod.", "Pod에서 볼륨을 언마운트합니다."),
  NodeUnstageVolume: word("Unmounts a volume from the node.", "노드에서 볼륨을 언마운트합니다."),
  ListAndWatch: word("The kubelet asks for the healthy devices.", "kubelet이 정상 디바이스 목록을 요청합니다."),
  Allocate: word("The kubelet assigns devices to a container.", "kubelet이 컨테이너에 디바이스를 할당합니다."),
  InstanceMetadata: word("Asks the cloud for the zone of a new node.", "새 노드의 영역을 클라우드에 묻습니다."),
  InstanceExists: word("Asks whether the node's instance still exists.", "노드의 인스턴스가 아직 있는지 묻습니다."),
  CreateRoute: word("Creates the route to the Pods of a node.", "노드의 Pod로 가는 라우트를 만듭니다."),
  EnsureLoadBalancer: word("Creates or updates a load balancer.", "로드 밸런서를 만들거나 수정합니다."),
  EnsureLoadBalancerDeleted: word("Deletes a load balancer.", "로드 밸런서를 삭제합니다."),
  Put: word("Writes a key to etcd.", "etcd에 키를 씁니다."),
  Txn: word("Runs a transaction in etcd.", "etcd에서 트랜잭션을 실행합니다."),
  DeleteRange: word("Deletes keys from etcd.", "etcd에서 키를 삭제합니다."),
  Range: word("Reads keys from etcd.", "etcd에서 키를 읽습니다."),
  Watch: word("Asks etcd for all changes to these keys.", "이 키의 모든 변경을 알려 달라고 etcd에 요청합니다."),
  Compact: word("Discards the history before a revision.", "어떤 리비전 이전의 이력을 버립니다."),
  PutResponse: word(
    "A majority has stored the write, so it is acknowledged.",
    "과반수가 저장했으므로 쓰기가 확정되었습니다.",
  ),
  Propose: word("A follower forwards a write to the leader.", "팔로워가 쓰기를 리더에게 전달합니다."),
  AppendEntries: word("The leader replicates its log.", "리더가 로그를 복제합니다."),
  AppendEntriesResponse: word(
    "The follower reports whether it has stored the entries.",
    "팔로워가 엔트리를 저장했는지 알립니다.",
  ),
  InstallSnapshot: word(
    "The leader sends a snapshot to a member that is far behind.",
    "리더가 많이 뒤처진 멤버에게 스냅샷을 보냅니다.",
  ),
  PreVote: word(
    "The member has no leader, and asks whether it could win an election.",
    "리더가 없는 멤버가 선거에서 이길 수 있을지 미리 묻습니다.",
  ),
  PreVoteResponse: word("The member replies whether it would grant its vote.", "멤버가 표를 줄 것인지 답합니다."),
  Vote: word("The candidate asks for a vote in a new term.", "후보가 새 TERM의 표를 요청합니다."),
  VoteResponse: word("The member grants or refuses its vote.", "멤버가 표를 주거나 거부합니다."),
  BecomeLeader: word(
    "The member has a majority of the votes and becomes the leader.",
    "과반수의 표를 얻은 멤버가 리더가 됩니다.",
  ),
  kill: word(
    "The process ends at once. Its disk keeps its data.",
    "프로세스가 즉시 종료됩니다. 디스크의 데이터는 남습니다.",
  ),
  pause: word(
    "The process stops responding, but its connections stay open.",
    "프로세스가 응답을 멈추지만 연결은 열려 있습니다.",
  ),
  partition: word("No message passes between these groups.", "이 그룹 사이에는 메시지가 전달되지 않습니다."),
  powerOff: word(
    "The machine stops, with its kubelet and its containers.",
    "머신이 kubelet, 컨테이너와 함께 멈춥니다.",
  ),
  Exit: word("The member cannot continue and exits.", "멤버가 더 동작할 수 없어 종료합니다."),
};

/** @type {Partial<Record<Frame["kind"], string>>} */
const OTHER_FRAMES = {
  reply: word("The request has succeeded.", "요청이 성공했습니다."),
  failure: word("The request has failed.", "요청이 실패했습니다."),
};

/**
 * Returns the name of a part. With a roster, a component that has no replicas gets no number.
 * @param {string} id
 * @param {import("./frames.js").Roster} [roster]
 */
export function nameOf(id, roster) {
  const kind = kindOf(id);
  if (id === "node/") return word("Unscheduled", "배정 대기");
  if (kind === "client") return id;
  if (AGENTS.includes(kind)) return `${NAMES[kind]} (${instanceOf(id)})`;
  if (!NAMES[kind]) return instanceOf(id);
  return roster?.ids[kind].length === 1 ? NAMES[kind] : `${NAMES[kind]} ${instanceOf(id)}`;
}

/**
 * Leaves out the hash of a pod's template.
 * @param {string} id
 */
export function shortPodName(id) {
  return instanceOf(id).replace(/-[a-z0-9]{8,10}-([a-z0-9]{5})$/, "-…-$1");
}

/**
 * Returns the state of a part, or nothing if it just runs.
 * @param {string} id
 * @param {Part} part
 */
export function stateOf(id, { state, role, term, status }) {
  if (state && state !== "running") return [STATES[state], status].filter(Boolean).join(" · ");
  const terms = kindOf(id) === "etcd" && term ? word(`term ${term}`, `TERM ${term}`) : "";
  return [STATES[role ?? ""], terms, status].filter(Boolean).join(" · ");
}

/**
 * Returns a sentence about a message.
 * @param {Frame} frame
 */
export function explain({ kind, text = "", error }) {
  if (error || kind === "failure") return error ?? OTHER_FRAMES.failure ?? "";
  const [verb, path = ""] = text.split(" ");
  const [resource, name, subresource] = path.split("/");
  const isHttp = /^(POST|PUT|PATCH|DELETE|GET)$/.test(verb);
  if (isHttp && (resource === "" || resource.endsWith(":"))) return "";
  const action = verb === "GET" && !name ? "LIST" : verb;
  const key = isHttp && verb !== "GET" && Object.hasOwn(MESSAGES, subresource) ? subresource : action;
  if (!Object.hasOwn(MESSAGES, key) || kind === "command" || kind === "healed") return OTHER_FRAMES[kind] ?? "";
  const object = OBJECT_KINDS.find((known) => `${known.toLowerCase()}s` === resource) ?? resource;
  return MESSAGES[key].replace("#", () => (key === verb && isHttp && name ? `${object} ${name}` : object));
}

/**
 * Returns the heading of a frame: its sender and receiver, or its kind.
 * @param {Frame} frame
 * @param {import("./frames.js").Roster} roster
 */
export function headingOf({ kind, from = "", to = "", agent }, roster) {
  if (kind === "fault") return word("Fault", "장애");
  if (kind === "healed") return word("Healed", "복구");
  if (kind === "command") return word("Command", "명령");
  if (kind === "change") return word("The cluster changes", "클러스터 상태 변화");
  const name = (/** @type {string} */ id) => (agent && kindOf(id) === "controllerManager" ? agent : nameOf(id, roster));
  return from === to ? name(from) : `${name(from)} → ${name(to)}`;
}

/**
 * Returns a short text for each part that a frame changes.
 * @param {Frame} frame
 * @param {import("./frames.js").Roster} roster
 */
export function changesOf(frame, roster) {
  const changes = Object.entries(frame.set ?? {}).filter(([id]) => !["fault", "more"].includes(kindOf(id)));
  return changes.map(([id, part]) => {
    const isPod = kindOf(id) === "pod";
    const state = part ? stateOf(id, part) || word("running", "실행 중") : word("deleted", "삭제됨");
    return `${isPod ? shortPodName(id) : nameOf(id, roster)}: ${state}${isPod && part?.on ? ` (${part.on})` : ""}`;
  });
}

/**
 * Formats the time since the start of the cluster: `3.002 s`, `5 min 40 s`.
 * @param {number} ms
 */
export function timeOf(ms) {
  if (ms < 100_000) return `${(ms / 1000).toFixed(3)}${word(" s", "초")}`;
  const [minutes, seconds] = [Math.floor(ms / 60_000), `${Math.floor(ms / 1000) % 60}`.padStart(2, "0")];
  return word(`${minutes} min ${seconds} s`, `${minutes}분 ${seconds}초`);
}
