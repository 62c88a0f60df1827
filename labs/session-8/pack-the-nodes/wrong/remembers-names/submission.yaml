# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Mistakes a new pod for an earlier one with the same name.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: assumed.get(other.metadata.uid)
          with: assumed.get(other.metadata.name)
        - replace: |
            const unbound = new Set(pods.filter((other) => !other.spec.nodeName).map((other) => other.metadata.uid));
            for (const uid of assumed.keys()) {
              if (!unbound.has(uid)) assumed.delete(uid);
            }
          with: ""
        - replace: assumed.get(pod.metadata.uid)
          with: assumed.get(pod.metadata.name)
        - replace: assumed.set(pod.metadata.uid, node);
          with: assumed.set(pod.metadata.name, node);
expect: {fails: [stale/burst, assume/remembers]}
