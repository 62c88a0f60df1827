# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Throws for a container without an image.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: flatMap((container) => container.image ?? [])
          with: map((container) => container.image)
expect: {fails: [sidecar/injected]}
