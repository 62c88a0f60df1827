# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Never renews the Lease, so a healthy leader loses it.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: let term = lease.spec.leaseTransitions;
          with: |
            let term = lease.spec.leaseTransitions;
            if (lease.spec.holderIdentity === api.identity) return term;
expect: {fails: [take-over/steady, clocks/fast-standby]}
