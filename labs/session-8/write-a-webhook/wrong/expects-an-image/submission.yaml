# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# Throws for a container without an image.
steps:
  - program: {file: gate.js}
expect: {fails: [sidecar/injected]}
