# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Renews the Lease and then appends without a fence, retrying after a conflict.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: if (ledger.spec.entries.some((entry) => entry.term > term)) return;
          with: ""
expect: {fails: [fence/before-write]}
