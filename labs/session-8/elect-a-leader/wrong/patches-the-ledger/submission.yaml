# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Tests the term, but writes without a resourceVersion, and so overwrites newer entries.
steps:
  - program: {file: clerk.js}
expect: {fails: [fence/before-write]}
