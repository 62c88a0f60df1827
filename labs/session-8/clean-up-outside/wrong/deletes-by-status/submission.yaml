# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Concludes from an empty status that there is no instance to delete.
steps:
  - program: {file: databases.js}
expect: {fails: [delete/short-lived, share/others, retain/same-name]}
