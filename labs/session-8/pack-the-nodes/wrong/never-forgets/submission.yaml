# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Keeps counting an assumed pod after it has gone.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: const milli = (text) => Math.round(quantity(text) * 1000);
          with: |
            const assumed = new Map();
            const milli = (text) => Math.round(quantity(text) * 1000);
        - replace: |
            const node = choose(pod, await api.list("Node"), await api.list("Pod"));
            if (node) await api.bind(pod, node);
          with: |
            const others = (await api.list("Pod")).filter((other) => !assumed.has(other.metadata.uid));
            const earlier = assumed.get(pod.metadata.uid)?.spec.nodeName;
            const node = earlier ?? choose(pod, await api.list("Node"), [...others, ...assumed.values()]);
            if (!node) return;
            assumed.set(pod.metadata.uid, { ...pod, spec: { ...pod.spec, nodeName: node } });
            await api.bind(pod, node);
expect: {fails: [fit/freed, assume/remembers]}
