# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Counts only the first container of each pod.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: |
            return pod.spec.containers.reduce((sum, container) => sum + milli(container.resources?.requests?.[resource]), 0);
          with: return milli(pod.spec.containers[0].resources?.requests?.[resource]);
expect: {fails: [fit/fits, stale/burst, assume/remembers]}
