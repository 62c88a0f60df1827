# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Takes the Lease with a patch that has no resourceVersion, so both replicas can win.
steps:
  - program: {file: clerk.js}
expect: {fails: [take-over/race, fence/before-write]}
