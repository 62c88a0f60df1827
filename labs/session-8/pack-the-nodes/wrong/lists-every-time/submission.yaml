# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Asks the API server for all pods before each decision.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: api.list("Pod")
          with: api.live.list("Pod")
expect: {fails: [assume/remembers]}
