# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Throws for a pod without containers.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            if (!pod.spec.containers) return { allowed: true };
          with: ""
expect: {fails: [sidecar/injected]}
