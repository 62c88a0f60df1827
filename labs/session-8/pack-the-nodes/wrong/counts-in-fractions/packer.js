// Counts CPUs in fractions, whose rounding errors refuse a pod that fits exactly.

// The node of each binding that was sent, but that the cache does not show yet, by the uid of the pod.
const assumed = new Map();

function requested(pod, resource) {
  return pod.spec.containers.reduce((sum, container) => sum + quantity(container.resources?.requests?.[resource]), 0);
}

// Returns the name of the fullest node on which the pod fits.
function choose(pod, nodes, pods) {
  const active = pods.filter((other) => !["Succeeded", "Failed"].includes(other.status.phase));
  const free = (node, resource) =>
    active
      .filter((other) => (other.spec.nodeName ?? assumed.get(other.metadata.uid)) === node.metadata.name)
      .reduce((left, other) => left - requested(other, resource), quantity(node.status.allocatable[resource]));
  const fitting = nodes
    .filter((node) => !node.spec?.unschedulable)
    .filter((node) => ["cpu", "memory"].every((resource) => requested(pod, resource) <= free(node, resource)));
  fitting.sort((one, other) => free(one, "cpu") - free(other, "cpu"));
  return fitting[0]?.metadata.name;
}

/** @type {Schedule} */
async function schedule(pod, api) {
  const pods = await api.list("Pod");
  const unbound = new Set(pods.filter((other) => !other.spec.nodeName).map((other) => other.metadata.uid));
  for (const uid of assumed.keys()) {
    if (!unbound.has(uid)) assumed.delete(uid);
  }

  // An earlier binding may have been stored although it threw, so a retry keeps its node.
  const node = assumed.get(pod.metadata.uid) ?? choose(pod, await api.list("Node"), pods);
  if (!node) return;
  assumed.set(pod.metadata.uid, node);
  try {
    await api.bind(pod, node);
  } catch (error) {
    // Conflict means that the pod is already bound.
    if (error.reason !== "Conflict") throw error;
  }
}
