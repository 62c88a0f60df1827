# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# A foreign image gets in as an init container.
steps:
  - program: {file: gate.js}
expect: {fails: [images/enforced, old-pods/tolerated, sidecar/injected]}
