# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Reads from the cache, and gives the Secret a fixed name, so that the API server refuses a second one.
steps:
  - program: {file: websites.js}
