// Expects the cache to show its own bindings at once.

const milli = (text) => Math.round(quantity(text) * 1000);

function requested(pod, resource) {
  return pod.spec.containers.reduce((sum, container) => sum + milli(container.resources?.requests?.[resource]), 0);
}

// Returns the name of the fullest node on which the pod fits.
function choose(pod, nodes, pods) {
  const active = pods.filter((other) => !["Succeeded", "Failed"].includes(other.status.phase));
  const free = (node, resource) =>
    active
      .filter((other) => other.spec.nodeName === node.metadata.name)
      .reduce((left, other) => left - requested(other, resource), milli(node.status.allocatable[resource]));
  const fitting = nodes
    .filter((node) => !node.spec?.unschedulable)
    .filter((node) => ["cpu", "memory"].every((resource) => requested(pod, resource) <= free(node, resource)));
  fitting.sort((one, other) => free(one, "cpu") - free(other, "cpu"));
  return fitting[0]?.metadata.name;
}

async function schedule(pod, api) {
  const node = choose(pod, await api.list("Node"), await api.list("Pod"));
  if (node) await api.bind(pod, node);
}
