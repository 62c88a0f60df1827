# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Keeps its term when a renewal fails, and goes on working.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: async function lead(api) {
          with: |
            let held = null;

            async function lead(api) {
              if (held) held = await api.update({ ...held, spec: { ...held.spec, renewTime: now() } }).catch(() => held);
              else held = await acquire(api);
              return held ? held.spec.leaseTransitions : null;
            }

            async function acquire(api) {
        - replace: |
            if (!lease) {
              await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: 0 } });
              return 0;
            }
          with: |
            if (!lease) return await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: 0 } });
        - replace: |
            await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
            return term;
          with: |
            return await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
        - replace: if (ledger.spec.entries.some((entry) => entry.term > term)) return;
          with: ""
expect: {fails: [take-over/cut-off, fence/before-write]}
