# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Goes on after a failed update, so the status reports a generation that the Deployment lacks.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: api.update(copy)
          with: api.update(copy).catch(console.log)
expect: {fails: [status/truthful]}
