# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Sleeps until the pod fits, while all other pods wait.
steps:
  - program: {file: packer.js}
expect: {fails: [pack/waiting, stale/burst, assume/remembers]}
