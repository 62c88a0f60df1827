# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: pack-the-nodes
# Skips an assumed pod, even if its binding was refused.
steps:
  - program: {file: packer.js}
expect: {fails: [fit/freed, assume/survives]}
