# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Compares its own spec with the stored one, which has defaults, so it writes in every call.
steps:
  - program: {file: websites.js}
expect: {fails: [update/quiet, status/reports]}
