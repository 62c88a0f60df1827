# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Remembers whether a node was cordoned when it first saw that node.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: |
            const assumed = new Map();
          with: |
            const assumed = new Map();
            const cordoned = {};
        - replace: |
            .filter((node) => !node.spec?.unschedulable)
          with: |
            .filter((node) => !(cordoned[node.metadata.name] ??= Boolean(node.spec?.unschedulable)))
expect: {fails: [fit/fits]}
