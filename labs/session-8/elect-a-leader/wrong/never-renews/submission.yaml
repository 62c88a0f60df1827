# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: elect-a-leader
# Never renews the Lease, so a healthy leader loses it.
steps:
  - program: {file: clerk.js}
expect: {fails: [take-over/steady, clocks/fast-standby]}
