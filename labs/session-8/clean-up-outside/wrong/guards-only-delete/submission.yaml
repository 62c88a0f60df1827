# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: clean-up-outside
# Adds the finalizer only if the policy is Delete, but the policy can change while it is down.
steps:
  - program: {file: databases.js}
expect: {fails: [retain/switched]}
