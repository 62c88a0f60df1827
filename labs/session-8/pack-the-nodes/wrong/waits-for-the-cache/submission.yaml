# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Waits after each binding until the cache shows it.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: if (node) await api.bind(pod, node);
          with: |
            if (!node) return;
            await api.bind(pod, node);
            while (!(await api.get("Pod", pod.metadata))?.spec.nodeName) await sleep(0.5);
expect: {fails: [stale/burst, assume/remembers]}
