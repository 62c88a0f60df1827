# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Skips an assumed pod, even if its binding was refused.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: const node = assumed.get(pod.metadata.uid) ?? choose
          with: |
            if (assumed.has(pod.metadata.uid)) return;
            const node = choose
expect: {fails: [fit/freed, assume/survives]}
