# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Takes a missing Deployment for a missing Secret, so a crash between the two writes leaves two Secrets.
steps:
  - program: {file: websites.js}
expect: {fails: [create/survives, update/stale, own/repairs, status/truthful]}
