# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Also adds the sidecar to existing pods.
# An update cannot add a container, so an old pod can no longer be changed.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: if (request.operation !== "CREATE" || pod.metadata
          with: if (pod.metadata
expect: {fails: [sidecar/injected]}
