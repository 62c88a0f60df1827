# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Believes renewTime if it is less than a minute old.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: return Date.now() - seen.at >= lease.spec.leaseDurationSeconds * 1000;
          with: |
            const age = Date.now() - Date.parse(lease.spec.renewTime);
            return (age >= 0 && age < 60000 ? age : Date.now() - seen.at) >= 15000;
expect: {fails: [clocks/fast-standby]}
