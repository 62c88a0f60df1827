# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Needs no escaped key, because it replaces all annotations with a copy that has one more.
steps:
  - program: {file: gate.js}
