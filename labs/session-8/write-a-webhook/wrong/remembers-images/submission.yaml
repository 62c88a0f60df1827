# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# After a downtime, the first update of each pod goes unchecked.
steps:
  - program: {file: gate.js}
expect: {fails: [old-pods/tolerated]}
