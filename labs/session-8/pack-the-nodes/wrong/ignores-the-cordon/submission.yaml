# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Binds pods to a cordoned node.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: .filter((node) => !node.spec?.unschedulable)
          with: ""
expect: {fails: [fit/fits, stale/burst, assume/remembers]}
