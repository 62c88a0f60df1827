# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Waits for the Lease to disappear, which it never does.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: |
            if (!hasExpired(lease)) return null;
            term += 1;
          with: return null;
expect: {fails: [take-over/replaced, clocks/fast-leader, fence/before-read]}
