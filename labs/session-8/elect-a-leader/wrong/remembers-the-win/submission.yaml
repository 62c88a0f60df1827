# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Remembers in a variable that it has created the Lease, and forgets that in a crash.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: async function lead(api) {
          with: |
            let isLeader = false;

            async function lead(api) {
        - replace: return 0;
          with: isLeader = true;
        - replace: |
            let term = lease.spec.leaseTransitions;
            if (lease.spec.holderIdentity !== api.identity) {
              if (!hasExpired(lease)) return null;
              term += 1;
            }
            // The resourceVersion makes this fail if the other replica has written since we read.
            await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
            return term;
          with: |
            return isLeader ? 0 : null;
        - replace: if (ledger.spec.entries.some((entry) => entry.term > term)) return;
          with: ""
expect: {fails: [elect/one, take-over/replaced, clocks/fast-leader, fence/before-read]}
