# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Logs a failed binding, and never tries again.
steps:
  - program: {file: packer.js}
expect: {fails: [fit/freed, stale/burst, assume/remembers]}
