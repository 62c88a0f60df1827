# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Checks only new pods.
# kubectl set image brings in a foreign image.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: const pod = request.object;
          with: |
            if (request.operation !== "CREATE") return { allowed: true };
            const pod = request.object;
expect: {fails: [images/enforced, old-pods/tolerated, exemption/current, sidecar/injected]}
