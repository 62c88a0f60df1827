# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# After a conflict, sends the same Lease again with the newest resourceVersion.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: |
            await api.update({ ...lease, spec: { ...mine, leaseTransitions: term } });
          with: |
            const spec = { ...mine, leaseTransitions: term };
            try {
              await api.update({ ...lease, spec });
            } catch (error) {
              if (error.reason !== "Conflict") throw error;
              await api.update({ ...(await api.live.get("Lease", LEASE)), spec });
            }
expect: {fails: [take-over/race, fence/before-write]}
