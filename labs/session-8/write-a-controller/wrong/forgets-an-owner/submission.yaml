# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Sets no owner on the Secret, which then outlives its Website.
steps:
  - program: {file: websites.js}
expect: {fails: [own/owned]}
