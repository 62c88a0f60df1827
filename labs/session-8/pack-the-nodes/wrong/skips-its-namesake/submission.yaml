# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Leaves the pod itself out of the count by name, and so also a pod of that name in another namespace.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: pods.filter((other) => !["Succeeded"
          with: pods.filter((other) => other.metadata.name !== pod.metadata.name && !["Succeeded"
expect: {fails: [fit/fits, stale/burst]}
