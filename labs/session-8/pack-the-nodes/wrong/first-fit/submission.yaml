# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Takes the first node on which the pod fits, and trusts the cache.
steps:
  - program: {file: packer.js}
expect: {fails: [pack/nodes, stale/burst, assume/remembers]}
