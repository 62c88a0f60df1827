# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Returns early if the Website has not changed, so it repairs nothing.
steps:
  - program: {file: websites.js}
expect: {fails: [own/repairs, status/reports]}
