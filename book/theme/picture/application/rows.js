// Groups the cards of a graph into rows. A row has a workload with the cards that lead to it and those that it uses.

/** @import { ApplicationGraph, Card } from "../../lab/protocol" */

/** The order of the cards in a row, which is the direction of a request. */
export const TIER = { entry: 0, service: 1, workload: 2, data: 3 };

/** @type {Map<string, number>} */
const TIERS = new Map([
  ["Ingress", TIER.entry],
  ["Service", TIER.service],
  ["DNS", TIER.service],
  ["CronJob", TIER.workload],
  ["DaemonSet", TIER.workload],
  ["Deployment", TIER.workload],
  ["Job", TIER.workload],
  ["Pod", TIER.workload],
  ["ReplicaSet", TIER.workload],
  ["ReplicationController", TIER.workload],
  ["StatefulSet", TIER.workload],
  ["ConfigMap", TIER.data],
  ["PersistentVolumeClaim", TIER.data],
  ["Secret", TIER.data],
]);

/** @typedef {{card: Card, tier: number}} Member */

/**
 * @typedef {object} Section
 * @property {string} namespace
 * @property {Member[][]} rows
 * @property {Member[]} loose The cards without any link.
 */

/**
 * @param {ApplicationGraph} graph
 * @param {string[]} earlier The ids in the order of the last layout. Rows keep it, except that a caller precedes its callee.
 * @returns {Section[]}
 */
export function sectionsOf(graph, earlier) {
  const members = graph.cards.map((card) => ({ card, tier: tierOf(card, graph) }));
  const linked = new Set(graph.relations.flatMap(({ from, to }) => [from, to]));
  const rank = (/** @type {Member[]} */ row) => {
    const index = earlier.indexOf(row[0].card.id);
    return index < 0 ? earlier.length : index;
  };
  const rows = rowsOf(
    members.filter(({ card }) => linked.has(card.id)),
    graph,
  );
  const ordered = callersFirst(
    rows.sort((one, other) => rank(one) - rank(other)),
    graph,
  );
  const loose = members.filter(({ card }) => !linked.has(card.id));
  // A single pod is more likely to become a client than a Deployment is, so it gets the first column.
  loose.sort(
    (one, other) => one.tier - other.tier || Number(other.card.kind === "Pod") - Number(one.card.kind === "Pod"),
  );
  const namespaces = [...new Set(graph.cards.map(({ namespace }) => namespace))];
  namespaces.sort((one, other) => Number(other === "default") - Number(one === "default"));
  return namespaces.map((namespace) => ({
    namespace,
    rows: ordered.filter(([{ card }]) => card.namespace === namespace),
    loose: loose.filter(({ card }) => card.namespace === namespace),
  }));
}

/**
 * A workload that has no link but its own calls is a client, which stands before the Services. So does a custom resource.
 * @type {(card: Card, graph: ApplicationGraph) => number}
 */
function tierOf({ id, kind }, { relations }) {
  const tier = TIERS.get(kind) ?? TIER.entry;
  if (tier !== TIER.workload) return tier;
  const isClient = relations.every(({ from, to, kind }) => to !== id && (from !== id || kind === "calls"));
  return isClient ? TIER.entry : tier;
}

/** @type {(members: Member[], graph: ApplicationGraph) => Member[][]} */
function rowsOf(members, { relations }) {
  const byId = new Map(members.map((member) => [member.card.id, member]));
  /** @type {Map<string, Member[]>} */
  const rowOf = new Map();
  /** Adds a card to the row of the first neighbor that has one. @type {(member: Member, neighbors: string[]) => void} */
  const join = (member, neighbors) => {
    if (rowOf.has(member.card.id)) return;
    const rows = neighbors.map((id) => rowOf.get(id));
    const row = rows.find((row) => row?.[0].card.namespace === member.card.namespace) ?? [];
    row.push(member);
    rowOf.set(member.card.id, row);
  };
  const targetsOf = (/** @type {Card} */ { id }) => relations.filter(({ from }) => from === id).map(({ to }) => to);
  const sourcesOf = (/** @type {Card} */ { id }) => relations.filter(({ to }) => to === id).map(({ from }) => from);
  const inTier = (/** @type {number} */ wanted) => members.filter(({ tier }) => tier === wanted);

  for (const service of members.filter(({ card }) => card.kind === "Service")) {
    const selected = targetsOf(service.card);
    join(service, selected);
    for (const workload of selected.flatMap((id) => byId.get(id) ?? [])) join(workload, [service.card.id]);
  }
  for (const workload of inTier(TIER.workload)) join(workload, []);
  for (const entry of inTier(TIER.entry)) join(entry, targetsOf(entry.card));
  for (const rest of members) join(rest, sourcesOf(rest.card));
  return [...new Set(rowOf.values())];
}

/**
 * Rows that call each other in a circle keep their order.
 * @type {(rows: Member[][], graph: ApplicationGraph) => Member[][]}
 */
function callersFirst(rows, { relations }) {
  const rowOf = new Map(rows.flatMap((row) => row.map(({ card }) => [card.id, row])));
  const requests = relations.filter(({ kind }) => kind === "calls" || kind === "routes");
  let pending = requests.filter(({ from, to }) => rowOf.get(from) !== rowOf.get(to));
  const rest = [...rows];
  const ordered = [];
  while (rest.length > 0) {
    const called = new Set(pending.map(({ to }) => rowOf.get(to)));
    const next = rest.find((row) => !called.has(row)) ?? rest[0];
    ordered.push(...rest.splice(rest.indexOf(next), 1));
    pending = pending.filter(({ from }) => rowOf.get(from) !== next);
  }
  return ordered;
}
