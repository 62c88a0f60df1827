# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: elect-a-leader
# Raises the term when it finds its own Lease after a restart.
steps:
  - program:
      from: solution/clerk.js
      edits:
        - replace: |
            let seen = { version: "", at: 0 };
          with: |
            let seen = { version: "", at: 0 };
            let hasLed = false;
        - replace: |
            return 0;
          with: |
            hasLed = true;
            return 0;
        - replace: |
            term += 1;
            }
          with: |
            term += 1;
            } else if (!hasLed) {
              term += 1;
            }
        - replace: |
            return term;
          with: |
            hasLed = true;
            return term;
expect: {fails: [elect/one]}
