# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Notes a Secret until the cache has it, but has no note if the reply was lost.
steps:
  - program: {file: websites.js}
expect: {fails: [own/repairs]}
