# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# The path leads into an annotation shop.example, which does not exist.
steps:
  - program: {file: gate.js}
expect: {fails: [sidecar/injected]}
