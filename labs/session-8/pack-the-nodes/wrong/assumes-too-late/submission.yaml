# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Notes a binding only when its response has arrived.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: assumed.set(pod.metadata.uid, node);
          with: ""
        - replace: await api.bind(pod, node);
          with: |
            await api.bind(pod, node);
            assumed.set(pod.metadata.uid, node);
expect: {fails: [assume/survives]}
