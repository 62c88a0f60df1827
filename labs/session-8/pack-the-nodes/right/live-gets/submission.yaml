# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Reads the pods that it has tried to bind from the API server, and polls.
steps:
  - program: {file: packer.js}
