# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Removes its old notes, but keys them by namespace and name, so a new pod can inherit one.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: |
            const assumed = new Map();
          with: |
            const assumed = new Map();
            const keyOf = ({ metadata }) => `${metadata.namespace}/${metadata.name}`;
        - replace: |
            assumed.get(other.metadata.uid)
          with: |
            assumed.get(keyOf(other))
        - replace: |
            .map((other) => other.metadata.uid)
          with: |
            .map(keyOf)
        - replace: |
            assumed.get(pod.metadata.uid)
          with: |
            assumed.get(keyOf(pod))
        - replace: |
            assumed.set(pod.metadata.uid, node);
          with: |
            assumed.set(keyOf(pod), node);
expect: {fails: [assume/remembers]}
