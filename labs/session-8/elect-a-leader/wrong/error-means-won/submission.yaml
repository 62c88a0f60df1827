# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Takes only AlreadyExists for a lost election, so it leads after any other error.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: |
            await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: 0 } });
          with: |
            try {
              await api.create({ kind: "Lease", metadata: LEASE, spec: { ...mine, leaseTransitions: 0 } });
            } catch (error) {
              if (error.reason === "AlreadyExists") return null;
            }
expect: {fails: [elect/one]}
