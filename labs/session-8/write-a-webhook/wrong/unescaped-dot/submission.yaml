# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Tests the registry with a regular expression whose dot matches any character.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            !image.startsWith(REGISTRY)
          with: |
            !/^registry.example\//.test(image)
expect: {fails: [images/enforced]}
