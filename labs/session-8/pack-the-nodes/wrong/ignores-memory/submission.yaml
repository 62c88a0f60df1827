# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Compares only the CPU.
steps:
  - program: {file: packer.js}
expect: {fails: [fit/fits, stale/burst, assume/remembers]}
