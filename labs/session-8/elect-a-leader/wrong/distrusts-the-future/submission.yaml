# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Takes over a Lease whose renewTime lies in the future.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: if (!hasExpired(lease)) return null;
          with: if (!hasExpired(lease) && Date.parse(lease.spec.renewTime) <= Date.now() + 1000) return null;
expect: {fails: [clocks/fast-standby]}
