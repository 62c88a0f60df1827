# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Logs an error and returns, so nothing calls it again after a refused write.
steps:
  - program: {file: websites.js}
expect: {fails: [create/survives, update/stale, status/truthful]}
