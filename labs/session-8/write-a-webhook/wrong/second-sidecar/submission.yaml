# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# The copy of a pod gets a second container named shipper, and is invalid.
steps:
  - program: {file: gate.js}
expect: {fails: [sidecar/injected]}
