# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Takes the Lease of clerk-10 for that of clerk-1.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: lease.spec.holderIdentity !== api.identity
          with: |
            !lease.spec.holderIdentity.startsWith(api.identity)
expect: {fails: [take-over/race]}
