# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Finds its entry in envFrom by the Website's name, so it replaces the Secret of somebody else.
steps:
  - program: {file: websites.js}
expect: {fails: [own/repairs]}
