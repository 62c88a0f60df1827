// After a crash between the two writes, it creates a second Secret.
async function reconcile(key, api) {
  const app = await api.live.get("ConfigMap", key);
  if (app?.data?.password !== "required" || app.metadata.annotations?.secret) return;
  const secret = await api.create({
    kind: "Secret",
    metadata: { namespace: key.namespace, generateName: `${key.name}-`, labels: { app: key.name } },
    stringData: { password: Math.random().toString(36).slice(2) },
  });
  await api.patch(app, { metadata: { annotations: { secret: secret.metadata.name } } });
}
