# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Counts the pods that have finished.
steps:
  - program: {file: packer.js}
expect: {fails: [fit/freed, stale/burst, assume/remembers]}
