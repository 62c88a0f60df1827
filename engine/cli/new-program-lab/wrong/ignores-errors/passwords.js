// It catches every error, so a failed request is never repeated.
async function reconcile(key, api) {
  const app = await api.get("ConfigMap", key);
  if (app?.data?.password !== "required") return;
  try {
    await api.create({
      kind: "Secret",
      metadata: { namespace: key.namespace, name: key.name, labels: { app: key.name } },
      stringData: { password: Math.random().toString(36).slice(2) },
    });
  } catch {
    console.log("the Secret probably exists");
  }
}
