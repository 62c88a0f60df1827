# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Chooses a new node on a retry, although the first binding may have been stored.
steps:
  - program: {file: packer.js}
expect: {fails: [assume/survives]}
