# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Removes the finalizers of other controllers along with its own.
steps:
  - program: {file: databases.js}
expect: {fails: [share/others]}
