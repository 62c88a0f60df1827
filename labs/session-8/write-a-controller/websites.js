/// <reference path="labkit.d.ts" />

/** @type {Reconcile} */
async function reconcile(key, api) {
  const site = await api.get("Website", key);
  if (!site || site.metadata.deletionTimestamp) return;
  console.log(`${key.namespace}/${key.name} wants ${site.spec.replicas} replicas of ${site.spec.image}`);

  // Your code goes here.
}

/** Returns a Secret with a new random password. It is not stored yet. */
function newSecret(site) {
  const { name, namespace } = site.metadata;
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { generateName: `${name}-`, namespace, labels: { website: name } },
    stringData: { password: Math.random().toString(36).slice(2) },
  };
}

/** Returns a Deployment whose pods get the password from a Secret. It is not stored yet. */
function newDeployment(site, secretName) {
  const { name, namespace } = site.metadata;
  const container = { name: "web", image: site.spec.image, envFrom: [{ secretRef: { name: secretName } }] };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace },
    spec: {
      replicas: site.spec.replicas,
      selector: { matchLabels: { website: name } },
      template: { metadata: { labels: { website: name } }, spec: { containers: [container] } },
    },
  };
}
