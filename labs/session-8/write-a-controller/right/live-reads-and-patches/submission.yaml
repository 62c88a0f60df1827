# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Reads from the API server, keeps generated names, sends one write in each call, and polls after errors.
steps:
  - program: {file: websites.js}
