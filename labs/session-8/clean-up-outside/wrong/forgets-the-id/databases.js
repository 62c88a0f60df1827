// Knows its instance only from the status, so a crash before that write loses the ID.
const cloud = {
  create: async (api, tags) =>
    (await api.create({ kind: "Instance", metadata: { generateName: "db-", labels: tags } })).metadata.name,
  find: async (api, tags) => (await api.live.list("Instance", { labels: tags })).map(({ metadata }) => metadata.name),
  delete: (api, id) => api.delete({ kind: "Instance", metadata: { name: id } }),
};

async function reconcile(key, api) {
  const database = await api.get("Database", key);
  if (!database || database.status?.instanceId) return;
  const instanceId = await cloud.create(api, key);
  await api.patchStatus(database, { status: { instanceId } });
}
