# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Removes its finalizer without a resourceVersion, so the patch can hit a new Database of the same name.
steps:
  - program: {file: databases.js}
expect: {fails: [retain/successor]}
