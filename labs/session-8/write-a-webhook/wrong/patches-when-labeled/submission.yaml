# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Also adds the sidecar when an existing pod gets the label.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            if (request.operation !== "CREATE" || pod.metadata.labels?.logs !== "ship") return { allowed: true };
          with: |
            const wasLabeled = request.oldObject?.metadata.labels?.logs === "ship";
            if (wasLabeled || pod.metadata.labels?.logs !== "ship") return { allowed: true };
expect: {fails: [sidecar/injected]}
