// Tests the term, but writes without a resourceVersion, and so overwrites newer entries.

const LEASE = { namespace: "default", name: "clerk" };
const LEDGER = { namespace: "default", name: "sales" };

const now = () => new Date().toISOString().replace("Z", "000Z");

let seen = { version: "", at: 0 };

function hasExpired(lease) {
  if (lease.metadata.resourceVersion !== seen.version) {
    seen = { version: lease.metadata.resourceVersion, at: Date.now() };
  }
  return Date.now() - seen.at >= lease.spec.leaseDurationSeconds * 1000;
}

async function lead(api) {
  const lease = await api.live.get("Lease", LEASE);
  const mine = { holderIdentity: api.identity, leaseDurationSeconds: 15, renewTime: now() };
  if (!lease) {
    await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: 0 } });
    return 0;
  }
  let term = lease.spec.leaseTransitions;
  if (lease.spec.holderIdentity !== api.identity) {
    if (!hasExpired(lease)) return null;
    term += 1;
  }
  await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
  return term;
}

async function append(api, term) {
  const ledger = await api.live.get("Ledger", LEDGER);
  if (ledger.spec.entries.some((entry) => entry.term > term)) return;
  const entries = [...ledger.spec.entries, { term, writer: api.identity, time: now() }].slice(-200);
  await api.patch(ledger, { spec: { entries } });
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
