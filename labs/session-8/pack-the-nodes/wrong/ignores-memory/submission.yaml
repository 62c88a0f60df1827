# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Compares only the CPU.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: |
            ["cpu", "memory"].every((resource) => requested(pod, resource) <= free(node, resource))
          with: requested(pod, "cpu") <= free(node, "cpu")
expect: {fails: [fit/fits, stale/burst, assume/remembers]}
