// Reads live, sends updates, takes one step for each call, polls, and deletes by the ID in the status if there is one.
const cloud = {
  create: async (api, tags) =>
    (await api.create({ kind: "Instance", metadata: { generateName: "db-", labels: tags } })).metadata.name,
  find: async (api, tags) => (await api.live.list("Instance", { labels: tags })).map(({ metadata }) => metadata.name),
  delete: (api, id) => api.delete({ kind: "Instance", metadata: { name: id } }),
};

const GUARD = "databases.example.org/cleanup";

async function reconcile(key, api) {
  const database = await api.live.get("Database", key);
  if (database === null) return;
  await (database.metadata.deletionTimestamp ? release(api, database) : provision(api, database));
  return { requeueAfter: 20 };
}

function tagsOf({ metadata }) {
  return { database: metadata.name, owner: metadata.uid };
}

async function provision(api, database) {
  database.metadata.finalizers ??= [];
  if (!database.metadata.finalizers.includes(GUARD)) {
    database.metadata.finalizers.unshift(GUARD);
    await api.update(database);
  } else if (!database.status?.instanceId) {
    const [found] = await cloud.find(api, tagsOf(database));
    if (found) await api.updateStatus({ ...database, status: { instanceId: found } });
    else await cloud.create(api, tagsOf(database));
  }
}

async function release(api, database) {
  const index = database.metadata.finalizers.indexOf(GUARD);
  if (index < 0) return;
  const id = database.status?.instanceId ?? (await cloud.find(api, tagsOf(database)))[0];
  try {
    if (id && database.spec.deletionPolicy === "Delete") await cloud.delete(api, id);
  } catch (error) {
    if (error.reason !== "NotFound") throw error;
  }
  database.metadata.finalizers.splice(index, 1);
  await api.update(database);
}
