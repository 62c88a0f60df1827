# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Checks the Lease before each attempt, but can be paused between that check and the Ledger.
steps:
  - program: {file: clerk.js}
expect: {fails: [fence/before-read]}
