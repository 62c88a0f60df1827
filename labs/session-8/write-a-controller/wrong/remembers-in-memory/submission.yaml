# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Remembers the names of its Secrets in a variable, which a crash erases.
steps:
  - program: {file: websites.js}
expect: {fails: [create/survives, update/quiet, own/repairs, status/reports]}
