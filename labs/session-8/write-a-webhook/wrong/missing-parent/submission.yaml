# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Assumes that every pod has annotations.
# The patch cannot be applied to a pod without annotations.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            if (!pod.metadata.annotations) patch.push({ op: "add", path: "/metadata/annotations", value: {} });
          with: ""
expect: {fails: [sidecar/injected]}
