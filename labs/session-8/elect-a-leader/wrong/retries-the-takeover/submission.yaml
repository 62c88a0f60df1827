# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# After a conflict, sends the same Lease again with the newest resourceVersion.
steps:
  - program: {file: clerk.js}
expect: {fails: [take-over/race, fence/before-write]}
