# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-webhook
# With a stale cache, a pod gets in after the exemption has ended.
steps:
  - program: {file: gate.js}
expect: {fails: [exemption/current]}
