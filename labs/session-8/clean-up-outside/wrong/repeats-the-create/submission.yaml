# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Repeats a failed create without looking whether it has had its effect.
steps:
  - program: {file: databases.js}
expect: {fails: [create/once, delete/deleted, share/others, retain/same-name]}
