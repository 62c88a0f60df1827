# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Does not test the image of a container named shipper.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: containers(pod).flatMap(
          with: containers(pod).filter(({ name }) => name !== SHIPPER.name).flatMap(
expect: {fails: [images/enforced, sidecar/injected]}
