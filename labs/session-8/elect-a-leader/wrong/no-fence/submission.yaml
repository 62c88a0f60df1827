# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Renews the Lease and then appends without a fence, retrying after a conflict.
steps:
  - program: {file: clerk.js}
expect: {fails: [fence/before-write]}
