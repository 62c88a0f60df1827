# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Knows its instance only from the status, so a crash before that write loses the ID.
steps:
  - program: {file: databases.js}
expect: {fails: [create/once, delete/deleted, share/others, retain/same-name]}
