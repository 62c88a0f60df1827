/// <reference path="labkit.d.ts" />

// Like client-go: one loop holds the Lease, and another works. It reads from the cache, counts its own polls instead of
// reading a clock, and writes patches with a resourceVersion.

const LEASE = { namespace: "default", name: "clerk" };
const LEDGER = { namespace: "default", name: "sales" };
const POLL_SECONDS = 3;

const now = () => new Date().toISOString().replace("Z", "000Z");

let term = null;

function swap(api, object, spec) {
  return api.patch(object, { metadata: { resourceVersion: object.metadata.resourceVersion }, spec });
}

async function elect(api) {
  let last = null;
  let silence = 0;
  while (true) {
    const lease = await api.get("Lease", LEASE);
    silence = equal(lease?.spec, last) ? silence + POLL_SECONDS : 0;
    last = lease?.spec;
    const spec = { holderIdentity: api.identity, leaseDurationSeconds: 15, renewTime: now() };
    try {
      let held = null;
      if (!lease) {
        held = await api.create({ kind: "Lease", metadata: LEASE, spec: { ...spec, leaseTransitions: 0 } });
      } else if (last.holderIdentity === api.identity && last.leaseTransitions === term) {
        held = await swap(api, lease, spec);
      } else if (silence >= last.leaseDurationSeconds) {
        // After a restart or a failed renewal, it waits even for its own Lease, and begins a new term.
        held = await swap(api, lease, { ...spec, leaseTransitions: last.leaseTransitions + 1 });
      }
      term = held ? held.spec.leaseTransitions : null;
    } catch (error) {
      term = null;
      console.log(error);
    }
    await sleep(POLL_SECONDS);
  }
}

async function work(api) {
  while (true) {
    await sleep(5);
    const ledger = await api.get("Ledger", LEDGER);
    if (term === null || ledger.spec.entries.at(-1)?.term > term) continue;
    const entries = [...ledger.spec.entries, { term, writer: api.identity, time: now() }].slice(-200);
    await swap(api, ledger, { entries }).catch(console.log);
  }
}

/** @type {Main} */
async function main(api) {
  await Promise.all([elect(api), work(api)]);
}
