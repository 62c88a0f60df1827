async function reconcile(key, api) {
  const app = await api.get("ConfigMap", key);
  if (app?.data?.password !== "required") return;
  // The name is fixed, so the API server refuses a second Secret.
  if (await api.get("Secret", key)) return;
  const secret = {
    kind: "Secret",
    metadata: { namespace: key.namespace, name: key.name, labels: { app: key.name } },
    stringData: { password: Math.random().toString(36).slice(2) },
  };
  setControllerReference(app, secret);
  await api.create(secret);
}
