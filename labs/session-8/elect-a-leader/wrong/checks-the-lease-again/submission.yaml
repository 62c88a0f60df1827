# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Checks the Lease before each attempt, but can be paused between that check and the Ledger.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: const ledger = await api.live.get("Ledger", LEDGER);
          with: |
            const lease = await api.live.get("Lease", LEASE);
            if (lease.spec.holderIdentity !== api.identity) return;
            const ledger = await api.live.get("Ledger", LEDGER);
        - replace: if (ledger.spec.entries.some((entry) => entry.term > term)) return;
          with: ""
expect: {fails: [fence/before-read]}
