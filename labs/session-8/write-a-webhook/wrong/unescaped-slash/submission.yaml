# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Does not escape the slash in the key of the annotation.
# The path leads into an annotation shop.example, which does not exist.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: shop.example~1logs
          with: shop.example/logs
expect: {fails: [sidecar/injected]}
