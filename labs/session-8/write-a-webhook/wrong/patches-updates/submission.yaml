# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# An update cannot add a container, so an old pod can no longer be changed.
steps:
  - program: {file: gate.js}
expect: {fails: [sidecar/injected]}
