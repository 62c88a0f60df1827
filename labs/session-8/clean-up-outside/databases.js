/// <reference path="labkit.d.ts" />

// The provider's API. Do not change it.
const cloud = {
  /** @type {(api: Api, tags: Record<string, string>) => Promise<string>} */
  create: async (api, tags) =>
    (await api.create({ kind: "Instance", metadata: { generateName: "db-", labels: tags } })).metadata.name,
  /** @type {(api: Api, tags: Record<string, string>) => Promise<string[]>} */
  find: async (api, tags) => (await api.live.list("Instance", { labels: tags })).map(({ metadata }) => metadata.name),
  /** @type {(api: Api, id: string) => Promise<void>} */
  delete: (api, id) => api.delete({ kind: "Instance", metadata: { name: id } }),
};

/** @type {Reconcile} */
async function reconcile(key, api) {
  const database = await api.get("Database", key);
  if (!database) {
    console.log(`${key.namespace}/${key.name} is gone`);
    return;
  }
  console.log(`${key.namespace}/${key.name} has the instance ${database.status?.instanceId ?? "(none)"}`);
  // Create the instance here, and store its ID in the status.
}
