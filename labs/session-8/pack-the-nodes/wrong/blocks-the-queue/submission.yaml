# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Sleeps until the pod fits, while all other pods wait.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: |
            const node = choose(pod, await api.list("Node"), await api.list("Pod"));
            if (node) await api.bind(pod, node);
          with: |
            while (true) {
              const node = choose(pod, await api.list("Node"), await api.list("Pod"));
              if (node) return api.bind(pod, node);
              await sleep(1);
            }
expect: {fails: [pack/waiting, stale/burst, assume/remembers]}
