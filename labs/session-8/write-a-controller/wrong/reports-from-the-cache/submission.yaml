# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Reports a generation because a stale Deployment has its spec, although the stored one does not.
steps:
  - program: {file: websites.js}
expect: {fails: [status/truthful]}
