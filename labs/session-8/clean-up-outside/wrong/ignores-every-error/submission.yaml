# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Takes every error of the delete for NotFound, and removes the finalizer anyway.
steps:
  - program: {file: databases.js}
expect: {fails: [delete/deleted, share/others, retain/same-name]}
