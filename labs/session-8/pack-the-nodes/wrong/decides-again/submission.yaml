# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Chooses a new node on a retry, although the first binding may have been stored.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: const node = assumed.get(pod.metadata.uid) ?? choose
          with: |
            assumed.delete(pod.metadata.uid);
            const node = choose
expect: {fails: [assume/survives]}
