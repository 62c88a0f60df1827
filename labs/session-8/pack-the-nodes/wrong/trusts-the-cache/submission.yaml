# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Expects the cache to show its own bindings at once.
# This is a complete program: the mistakes of the first tasks are edits of it.
steps:
  - program: {file: packer.js}
expect: {fails: [stale/burst, assume/remembers]}
