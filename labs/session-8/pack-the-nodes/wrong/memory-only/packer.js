// Knows the nodes of its own pods only from its memory, which a crash erases.

const assumed = new Map();

const milli = (text) => Math.round(quantity(text) * 1000);

function requested(pod, resource) {
  return pod.spec.containers.reduce((sum, container) => sum + milli(container.resources?.requests?.[resource]), 0);
}

function nodeOf(pod) {
  return pod.spec.schedulerName === "packer" ? assumed.get(pod.metadata.uid) : pod.spec.nodeName;
}

// Returns the name of the fullest node on which the pod fits.
function choose(pod, nodes, pods) {
  const active = pods.filter((other) => !["Succeeded", "Failed"].includes(other.status.phase));
  const free = (node, resource) =>
    active
      .filter((other) => nodeOf(other) === node.metadata.name)
      .reduce((left, other) => left - requested(other, resource), milli(node.status.allocatable[resource]));
  const fitting = nodes
    .filter((node) => !node.spec?.unschedulable)
    .filter((node) => ["cpu", "memory"].every((resource) => requested(pod, resource) <= free(node, resource)));
  fitting.sort((one, other) => free(one, "cpu") - free(other, "cpu"));
  return fitting[0]?.metadata.name;
}

async function schedule(pod, api) {
  const node = assumed.get(pod.metadata.uid) ?? choose(pod, await api.list("Node"), await api.list("Pod"));
  if (!node) return;
  assumed.set(pod.metadata.uid, node);
  await api.bind(pod, node);
}
