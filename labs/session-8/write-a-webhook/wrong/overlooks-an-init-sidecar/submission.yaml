# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Adds a second shipper to a pod whose init container has this name.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: containers(pod).some
          with: pod.spec.containers.some
expect: {fails: [sidecar/injected]}
