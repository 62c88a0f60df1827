# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Keeps its term when a renewal fails, and goes on working.
steps:
  - program: {file: clerk.js}
expect: {fails: [take-over/cut-off, fence/before-write]}
