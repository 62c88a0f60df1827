# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Has no finalizer, so it misses a deletion while it is down.
steps:
  - program: {file: databases.js}
expect: {fails: [delete/deleted, share/others, retain/same-name]}
