# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Works as long as the Lease names it, even if its renewal was refused.
steps:
  - program: {file: clerk.js}
expect: {fails: [take-over/cut-off]}
