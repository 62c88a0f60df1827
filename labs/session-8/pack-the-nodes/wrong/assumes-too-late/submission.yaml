# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Notes a binding only when its response has arrived.
steps:
  - program: {file: packer.js}
expect: {fails: [assume/survives]}
