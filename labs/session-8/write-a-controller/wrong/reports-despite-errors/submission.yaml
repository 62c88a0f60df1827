# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Goes on after a failed update, so the status reports a generation that the Deployment lacks.
steps:
  - program: {file: websites.js}
expect: {fails: [status/truthful]}
