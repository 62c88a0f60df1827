# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# A stale cache has the namespace, but with its old labels.
steps:
  - program: {file: gate.js}
expect: {fails: [exemption/current]}
