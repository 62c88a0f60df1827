/// <reference path="labkit.d.ts" />

const LEASE = { namespace: "default", name: "clerk" };
const LEDGER = { namespace: "default", name: "sales" };

/** The time on this replica's clock, with the six decimal places that a Lease needs. */
const now = () => new Date().toISOString().replace("Z", "000Z");

/**
 * Returns the term if this replica leads in this round, and else null.
 * @param {Api} api
 * @returns {Promise<number | null>}
 */
async function lead(api) {
  const lease = await api.live.get("Lease", LEASE);
  console.log("the Lease is held by", lease?.spec.holderIdentity ?? "nobody");
  // Your election goes here. So far, every replica believes that it leads.
  return 0;
}

/**
 * The leader's work: appends one entry to the Ledger.
 * @param {Api} api
 * @param {number} term
 */
async function append(api, term) {
  while (true) {
    const ledger = await api.live.get("Ledger", LEDGER);
    if (!ledger) throw new Error("the Ledger does not exist");
    // The Ledger keeps the last 200 entries.
    ledger.spec.entries = [...ledger.spec.entries, { term, writer: api.identity, time: now() }].slice(-200);
    try {
      await api.update(ledger);
      console.log("appended an entry in term", term);
      return;
    } catch (error) {
      // After a conflict, read the Ledger again.
      if (error.reason !== "Conflict") throw error;
    }
  }
}

/** @type {Main} */
async function main(api) {
  while (true) {
    try {
      const term = await lead(api);
      if (term !== null) await append(api, term);
    } catch (error) {
      // A failed request ends the round. Any other error is a bug.
      if (!error.reason) throw error;
      console.log("the round has failed:", error);
    }
    await sleep(5);
  }
}
