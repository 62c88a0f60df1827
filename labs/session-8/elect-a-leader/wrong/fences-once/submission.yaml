# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Tests the term before the loop, and not again after a conflict.
steps:
  - program: {file: clerk.js}
expect: {fails: [fence/before-write]}
