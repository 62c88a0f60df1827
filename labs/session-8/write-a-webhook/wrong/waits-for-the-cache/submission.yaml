# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# No pause is long enough for every stale cache.
steps:
  - program: {file: gate.js}
expect: {fails: [exemption/current]}
