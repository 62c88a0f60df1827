# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Takes only AlreadyExists for a lost election, so it leads after any other error.
steps:
  - program: {file: clerk.js}
expect: {fails: [elect/one]}
