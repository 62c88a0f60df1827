# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Removes the finalizer before it deletes the instance.
steps:
  - program: {file: databases.js}
expect: {fails: [delete/deleted, share/others, retain/same-name]}
