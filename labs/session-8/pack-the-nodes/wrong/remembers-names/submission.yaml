# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Mistakes a new pod for an earlier one with the same name.
steps:
  - program: {file: packer.js}
expect: {fails: [assume/remembers]}
