# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# The finalizer of an old pod cannot be removed.
steps:
  - program: {file: gate.js}
expect: {fails: [old-pods/tolerated]}
