# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Creates the instance before it adds the finalizer.
steps:
  - program: {file: databases.js}
expect: {fails: [delete/short-lived, share/others, retain/same-name]}
