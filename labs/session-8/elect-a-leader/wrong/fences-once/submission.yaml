# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Tests the term before the loop, and not again after a conflict.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: async function append(api, term) {
          with: |
            async function append(api, term) {
              const first = await api.live.get("Ledger", LEDGER);
              if (first.spec.entries.some((entry) => entry.term > term)) return;
        - replace: if (ledger.spec.entries.some((entry) => entry.term > term)) return;
          with: ""
expect: {fails: [fence/before-write]}
