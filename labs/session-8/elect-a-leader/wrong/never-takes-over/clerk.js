// Waits for the Lease to disappear, which it never does.

const LEASE = { namespace: "default", name: "clerk" };
const LEDGER = { namespace: "default", name: "sales" };

const now = () => new Date().toISOString().replace("Z", "000Z");

async function lead(api) {
  const lease = await api.live.get("Lease", LEASE);
  const mine = { holderIdentity: api.identity, leaseDurationSeconds: 15, renewTime: now() };
  if (!lease) {
    await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: 0 } });
    return 0;
  }
  if (lease.spec.holderIdentity !== api.identity) return null;
  const term = lease.spec.leaseTransitions;
  await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
  return term;
}

async function append(api, term) {
  while (true) {
    const ledger = await api.live.get("Ledger", LEDGER);
    if (ledger.spec.entries.some((entry) => entry.term > term)) return;
    ledger.spec.entries = [...ledger.spec.entries, { term, writer: api.identity, time: now() }].slice(-200);
    try {
      await api.update(ledger);
      return;
    } catch (error) {
      if (error.reason !== "Conflict") throw error;
    }
  }
}

async function main(api) {
  while (true) {
    try {
      const term = await lead(api);
      if (term !== null) await append(api, term);
    } catch (error) {
      if (!error.reason) throw error;
      console.log("the round has failed:", error);
    }
    await sleep(5);
  }
}
