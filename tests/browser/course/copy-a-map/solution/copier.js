async function reconcile({ namespace, name }, api) {
  if (name !== "original" || (await api.get("ConfigMap", { namespace, name: "copy" }))) return;
  const metadata = { namespace, name: "copy", labels: { copy: "true" } };
  await api.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
}
