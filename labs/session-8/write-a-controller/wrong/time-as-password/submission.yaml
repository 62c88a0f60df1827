# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Uses the time as the password.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: Math.random().toString(36).slice(2)
          with: String(Date.now())
expect: {fails: [create/works]}
