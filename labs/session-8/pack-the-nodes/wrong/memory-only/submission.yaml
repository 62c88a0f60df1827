# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Knows the nodes of its own pods only from its memory, which a crash erases.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: other.spec.nodeName ?? assumed.get(other.metadata.uid)
          with: |
            other.spec.schedulerName === "packer" ? assumed.get(other.metadata.uid) : other.spec.nodeName
        - replace: |
            const unbound = new Set(pods.filter((other) => !other.spec.nodeName).map((other) => other.metadata.uid));
            for (const uid of assumed.keys()) {
              if (!unbound.has(uid)) assumed.delete(uid);
            }
          with: ""
expect: {fails: [fit/freed, assume/survives]}
