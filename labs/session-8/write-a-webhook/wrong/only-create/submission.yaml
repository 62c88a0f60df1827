# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# kubectl set image brings in a foreign image.
steps:
  - program: {file: gate.js}
expect: {fails: [images/enforced, old-pods/tolerated]}
