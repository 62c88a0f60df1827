// Concludes from an empty status that there is no instance to delete.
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
    const id = database.status?.instanceId;
    if ((await cloud.find(api, key)).includes(id)) await cloud.delete(api, id);
    await api.patch(database, { metadata: { finalizers: null } });
    return;
  }
  if (!database.metadata.finalizers) await api.patch(database, { metadata: { finalizers: ["shop.example/instance"] } });
  const instanceId = (await cloud.find(api, key))[0] ?? (await cloud.create(api, key));
  if (database.status?.instanceId !== instanceId) await api.patchStatus(database, { status: { instanceId } });
}
