# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Believes its own note even if the pod has another node.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: other.spec.nodeName ?? assumed.get(other.metadata.uid)
          with: assumed.get(other.metadata.uid) ?? other.spec.nodeName
        - replace: if (!unbound.has(uid)) assumed.delete(uid);
          with: if (!pods.some((other) => other.metadata.uid === uid)) assumed.delete(uid);
expect: {fails: [fit/freed]}
