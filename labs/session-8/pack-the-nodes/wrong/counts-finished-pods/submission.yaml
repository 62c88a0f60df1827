# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Counts the pods that have finished.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: const active = pods.filter((other) => !["Succeeded", "Failed"].includes(other.status.phase));
          with: const active = pods;
expect: {fails: [fit/freed, stale/burst, assume/remembers]}
