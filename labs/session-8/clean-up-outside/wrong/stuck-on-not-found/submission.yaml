# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Never gets past the NotFound of an instance that it has already deleted.
steps:
  - program: {file: databases.js}
expect: {fails: [delete/deleted, share/others, retain/same-name]}
