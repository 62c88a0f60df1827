# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Expects the cache to show its own bindings at once.
steps:
  - program: {file: packer.js}
expect: {fails: [stale/burst, assume/remembers]}
