# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Keeps counting an assumed pod after it has gone.
steps:
  - program: {file: packer.js}
expect: {fails: [assume/remembers]}
