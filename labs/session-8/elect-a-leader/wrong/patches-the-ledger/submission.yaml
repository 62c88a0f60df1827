# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Tests the term, but writes without a resourceVersion, and so overwrites newer entries.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: api.update(ledger)
          with: |
            api.patch(ledger, { spec: { entries: ledger.spec.entries } })
expect: {fails: [fence/before-write]}
