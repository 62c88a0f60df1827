# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Reads live, sends updates, takes one step for each call, polls, and deletes by the ID in the status if there is one.
steps:
  - program: {file: databases.js}
