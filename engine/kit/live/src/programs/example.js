/// <reference path="labkit.d.ts" />

// A controller that labels each ConfigMap in the namespace default with its number of keys. To try it:
//
//   labkit load NAME.js
//   kubectl create configmap colors --from-literal=sky=blue
//   kubectl get configmaps --show-labels
//   labkit logs NAME

// `reconcile` is called when an object of the kind `for` changes. You can add `owns: ["Secret"]` for the kinds that the
// controller creates, and `watches: ["Node"]` for other kinds that it reads.
const watch = { for: "ConfigMap" };

/** @type {Reconcile} */
async function reconcile(key, api) {
  if (key.namespace !== "default") return;
  const configMap = await api.get("ConfigMap", key);
  if (configMap === null) return;

  const keys = String(Object.keys(configMap.data ?? {}).length);
  // The patch causes another call, which must find nothing to do.
  if (configMap.metadata.labels?.keys === keys) return;
  await api.patch(configMap, { metadata: { labels: { keys } } });
  console.log(`labeled ${key.name} with keys=${keys}`);
}
