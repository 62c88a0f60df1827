# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Answers AlreadyExists with an update, so a stale cache changes the password.
steps:
  - program: {file: websites.js}
expect: {fails: [update/stale, own/repairs]}
