# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Separate loops for the Lease and the work, with cached reads and conditional patches.
steps:
  - program: {file: clerk.js}
