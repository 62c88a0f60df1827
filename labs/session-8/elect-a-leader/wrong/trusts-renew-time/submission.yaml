# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Compares the other replica's renewTime with its own clock.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: Date.now() - seen.at
          with: Date.now() - Date.parse(lease.spec.renewTime)
expect: {fails: [clocks/fast-standby, clocks/fast-leader]}
