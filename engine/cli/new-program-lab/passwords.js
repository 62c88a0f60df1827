/// <reference path="labkit.d.ts" />

/** @type {Reconcile} */
async function reconcile(key, api) {
  const app = await api.get("ConfigMap", key);
  if (app?.data?.password !== "required") return;
  console.log(`${key.name} requires a password`);
  // Create the Secret here, unless it exists.
}
