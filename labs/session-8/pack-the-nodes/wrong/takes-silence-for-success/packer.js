// Takes NoResponse for a lost reply, so a pod whose request was lost waits forever.
const assumed = new Map();

const milli = (text) => Math.round(quantity(text) * 1000);

function requested(pod, resource) {
  return pod.spec.containers.reduce((sum, container) => sum + milli(container.resources?.requests?.[resource]), 0);
}

function choose(pod, nodes, pods) {
  const active = pods.filter((other) => !["Succeeded", "Failed"].includes(other.status.phase));
  const free = (node, resource) =>
    active
      .filter((other) => (other.spec.nodeName ?? assumed.get(other.metadata.uid)) === node.metadata.name)
      .reduce((left, other) => left - requested(other, resource), milli(node.status.allocatable[resource]));
  const fitting = nodes
    .filter((node) => !node.spec?.unschedulable)
    .filter((node) => ["cpu", "memory"].every((resource) => requested(pod, resource) <= free(node, resource)));
  fitting.sort((one, other) => free(one, "cpu") - free(other, "cpu"));
  return fitting[0]?.metadata.name;
}

async function schedule(pod, api) {
  const pods = await api.list("Pod");
  const unbound = new Set(pods.filter((other) => !other.spec.nodeName).map((other) => other.metadata.uid));
  for (const uid of assumed.keys()) {
    if (!unbound.has(uid)) assumed.delete(uid);
  }

  const node = assumed.get(pod.metadata.uid) ?? choose(pod, await api.list("Node"), pods);
  if (!node) return;
  assumed.set(pod.metadata.uid, node);
  try {
    await api.bind(pod, node);
  } catch (error) {
    if (error.reason !== "Conflict" && error.reason !== "NoResponse") throw error;
  }
}
