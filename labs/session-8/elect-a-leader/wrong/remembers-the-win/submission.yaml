# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Remembers in a variable that it has created the Lease, and forgets that in a crash.
steps:
  - program: {file: clerk.js}
expect: {fails: [elect/one, take-over/replaced, clocks/fast-leader, fence/before-read]}
