# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Knows the nodes of its own pods only from its memory, which a crash erases.
steps:
  - program: {file: packer.js}
expect: {fails: [assume/survives]}
