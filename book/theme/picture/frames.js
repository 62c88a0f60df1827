// The frames of a run, as engine/kit/reports/src/picture writes them, and the state of the cluster after each of them.

/** @typedef {import("../lab/protocol").Part} Part */
/** @typedef {import("../lab/protocol").Frame} Frame */
/** @typedef {{scene: Record<string, Part>, frames: Frame[], loads?: string[]}} Picture `loads` are the load generators. */
/** @typedef {Map<string, Part>} Scene */

/**
 * Everything that appears in a picture at any time, so that nothing moves while it plays.
 * @typedef {object} Roster
 * @property {Record<string, string[]>} ids The ids by kind.
 * @property {Record<string, number>} pods The highest number of pods on each node. Unscheduled pods are under "".
 * @property {string[]} etcdClients
 */

/** The components that are drawn within their node, in rows. */
export const AGENT_ROWS = [
  ["kubelet", "kubeProxy"],
  ["cri", "cni", "csi", "devicePlugin"],
];
export const AGENTS = AGENT_ROWS.flat();

/** The kinds whose replicas share a name. */
export const REPLICATED = ["apiServer", "etcd", "controllerManager", "scheduler", "cloudControllerManager"];

const PROGRAMS = ["apiServer", "controllerManager", "scheduler", "program", "cloudControllerManager", "cloud"];
const KINDS = [...PROGRAMS, "node", ...AGENTS, "pod", "fault", "more"];

/** Further clients appear only in the captions. */
const CLIENTS_MAX = 3;

/** The requests of HTTP and of etcd that change nothing. */
const READ = /^(GET|Range|Watch)\b/;

/** Actions that follow each other within this time belong to one command. */
const SAME_COMMAND_MS = 500;

/**
 * Returns one of `KINDS`, "etcd" or "client".
 * @param {string} id
 */
export function kindOf(id) {
  if (/^etcd(\d|\/)/.test(id)) return "etcd";
  return KINDS.find((kind) => id.startsWith(`${kind}/`)) ?? "client";
}

/**
 * Returns the last part of an id: `worker1` for `kubelet/worker1`.
 * @param {string} id
 */
export function instanceOf(id) {
  return id.slice(id.lastIndexOf("/") + 1);
}

/**
 * @param {Scene} scene
 * @param {Frame} frame
 */
function applyFrame(scene, frame) {
  for (const [id, part] of Object.entries(frame.set ?? {})) {
    if (part) scene.set(id, part);
    else scene.delete(id);
  }
}

/**
 * Returns the cluster after the first `position` frames.
 * @param {Picture} picture
 * @param {number} position
 */
export function sceneAt(picture, position) {
  const scene = new Map(Object.entries(picture.scene));
  for (const frame of picture.frames.slice(0, position)) applyFrame(scene, frame);
  return scene;
}

/**
 * Returns the position before the reader's last write or fault. Without one, it is that before the last read, or else 0.
 * @param {Picture} picture
 */
export function startOfLastAction({ frames, loads = [] }) {
  const isReader = (/** @type {string} */ id) => kindOf(id) === "client" && !loads.includes(id);
  const actions = frames.filter(
    ({ kind, from = "" }) => kind === "fault" || kind === "healed" || (kind === "request" && isReader(from)),
  );
  const writes = actions.filter(({ text = "" }) => !READ.test(text));
  const candidates = writes.length > 0 ? writes : actions;
  let first = candidates.length - 1;
  while (first > 0 && candidates[first].atMs - candidates[first - 1].atMs < SAME_COMMAND_MS) first -= 1;
  return first < 0 ? 0 : frames.indexOf(candidates[first]);
}

/**
 * Returns the ids of the pods on each node.
 * @param {Scene} scene
 */
export function podsByNode(scene) {
  /** @type {Map<string, string[]>} */
  const pods = new Map();
  for (const [id, { on = "" }] of scene) {
    if (kindOf(id) === "pod") pods.set(on, [...(pods.get(on) ?? []), id]);
  }
  return pods;
}

/**
 * @param {Picture} picture
 * @returns {Roster}
 */
export function rosterOf(picture) {
  const scene = sceneAt(picture, 0);
  const [all, etcdClients] = [new Set(scene.keys()), new Set()];
  /** @type {Record<string, number>} */
  const pods = Object.create(null);
  const countPods = () => {
    for (const [node, ids] of podsByNode(scene)) pods[node] = Math.max(pods[node] ?? 0, ids.length);
  };
  countPods();
  for (const frame of picture.frames) {
    applyFrame(scene, frame);
    const changed = Object.keys(frame.set ?? {});
    if (changed.some((id) => kindOf(id) === "pod")) countPods();
    const clients = frame.from ? [frame.from, frame.to ?? ""].filter((id) => kindOf(id) === "client") : [];
    for (const id of [...changed, ...clients]) all.add(id);
    if (clients[0] && kindOf(frame.to ?? "") === "etcd") etcdClients.add(clients[0]);
  }
  for (const node of Object.keys(pods)) if (node) all.add(`node/${node}`);
  const sorted = [...all].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const drawn = ["client", "etcd", ...PROGRAMS, "node", ...AGENTS];
  const ids = Object.fromEntries(drawn.map((kind) => [kind, sorted.filter((id) => kindOf(id) === kind)]));
  ids.client = ids.client.length > 0 ? ids.client.slice(0, CLIENTS_MAX) : [ids.apiServer[0] ? "kubectl" : "etcdctl"];
  return { ids, pods, etcdClients: [...etcdClients] };
}

/**
 * Returns the active faults.
 * @param {Scene} scene
 */
export function faultsOf(scene) {
  const faults = [...scene].filter(([id]) => kindOf(id) === "fault");
  return faults.map(([id, { status = "", on = "" }]) => ({ id: id.slice("fault/".length), verb: status, target: on }));
}

/**
 * Returns the verb of a fault on the link between two components. A machine shares the link of its kubelet.
 * @param {Scene} scene
 * @param {string} one
 * @param {string} other
 */
export function linkFault(scene, one, other) {
  const ends = [one, other].map((id) => id.replace(/^node\//, "kubelet/"));
  const found = faultsOf(scene).filter(({ target }) => {
    const groups = target.split(" | ").map((group) => group.split(", "));
    const [first, second] = ends.map((id) => groups.findIndex((group) => group.includes(id)));
    return first >= 0 && second >= 0 && first !== second;
  });
  return (found.find(({ verb }) => verb === "partition") ?? found[0])?.verb;
}
