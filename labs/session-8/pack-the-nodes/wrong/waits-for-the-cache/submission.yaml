# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Waits after each binding until the cache shows it.
steps:
  - program: {file: packer.js}
expect: {fails: [stale/burst, assume/remembers]}
