/// <reference path="labkit.d.ts" />

/** A quantity in thousandths, such as millicores. Whole numbers add up exactly, and fractions do not. */
const milli = (text) => Math.round(quantity(text) * 1000);

/**
 * Called for each pod that has no node, and again when room may have become free.
 * @type {Schedule}
 */
async function schedule(pod, api) {
  const nodes = await api.list("Node");
  const pods = await api.list("Pod");
  console.log(pod.metadata.name, "requests", milli(pod.spec.containers[0].resources?.requests?.cpu), "millicores");
  for (const node of nodes) {
    const onNode = pods.filter((other) => other.spec.nodeName === node.metadata.name);
    const cpu = milli(node.status.allocatable.cpu);
    console.log(`${node.metadata.name} has ${cpu} millicores and ${onNode.length} pod(s)`);
  }

  // Choose a node on which the pod fits, and bind the pod to it.
}
