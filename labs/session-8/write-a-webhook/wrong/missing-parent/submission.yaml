# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# The patch cannot be applied to a pod without annotations.
steps:
  - program: {file: gate.js}
expect: {fails: [sidecar/injected]}
