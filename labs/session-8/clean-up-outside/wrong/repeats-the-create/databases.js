// Repeats a failed create without looking whether it has had its effect.
const cloud = {
  create: async (api, tags) =>
    (await api.create({ kind: "Instance", metadata: { generateName: "db-", labels: tags } })).metadata.name,
  find: async (api, tags) => (await api.live.list("Instance", { labels: tags })).map(({ metadata }) => metadata.name),
  delete: (api, id) => api.delete({ kind: "Instance", metadata: { name: id } }),
};

async function reconcile(key, api) {
  const database = await api.get("Database", key);
  if (!database) return;
  const create = () => cloud.create(api, key);
  const instanceId = (await cloud.find(api, key))[0] ?? (await create().catch(create));
  if (database.status?.instanceId !== instanceId) await api.patchStatus(database, { status: { instanceId } });
}
