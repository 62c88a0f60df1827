# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Relies on the conflict alone. A leader that is paused before it reads the Ledger gets none.
steps:
  - program: {file: clerk.js}
expect: {fails: [fence/before-read]}
