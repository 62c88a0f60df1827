// Removes the finalizer before it deletes the instance.
const cloud = {
  create: async (api, tags) =>
    (await api.create({ kind: "Instance", metadata: { generateName: "db-", labels: tags } })).metadata.name,
  find: async (api, tags) => (await api.live.list("Instance", { labels: tags })).map(({ metadata }) => metadata.name),
  delete: (api, id) => api.delete({ kind: "Instance", metadata: { name: id } }),
};

async function reconcile(key, api) {
  const database = await api.get("Database", key);
  if (!database) return;
  if (database.metadata.deletionTimestamp) {
    await api.patch(database, { metadata: { finalizers: null } });
    for (const id of await cloud.find(api, key)) await cloud.delete(api, id);
    return;
  }
  if (!database.metadata.finalizers) await api.patch(database, { metadata: { finalizers: ["shop.example/instance"] } });
  const instanceId = (await cloud.find(api, key))[0] ?? (await cloud.create(api, key));
  if (database.status?.instanceId !== instanceId) await api.patchStatus(database, { status: { instanceId } });
}
