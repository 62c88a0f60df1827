# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Relies on the conflict alone. A leader that is paused before it reads the Ledger gets none.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: if (ledger.spec.entries.some((entry) => entry.term > term)) return;
          with: ""
        - replace: if (error.reason !== "Conflict") throw error;
          with: throw error;
expect: {fails: [fence/before-read]}
