# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Takes over by deleting the Lease and creating it again, so the term can be lost in between.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: term += 1;
          with: |
            term += 1;
            await api.delete(lease, { preconditions: { resourceVersion: lease.metadata.resourceVersion } });
            await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: term } });
            return term;
expect: {fails: [take-over/replaced, clocks/fast-leader, fence/before-write]}
