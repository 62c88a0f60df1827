# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Logs a failed binding, and never tries again.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: api.bind(pod, node)
          with: api.bind(pod, node).catch(console.log)
expect: {fails: [fit/freed, stale/burst, assume/remembers]}
