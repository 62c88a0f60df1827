# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Works as long as the Lease names it, even if its renewal was refused.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: |
            await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
          with: |
            try {
              await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
            } catch (error) {
              if (lease.spec.holderIdentity !== api.identity) throw error;
            }
expect: {fails: [take-over/cut-off]}
