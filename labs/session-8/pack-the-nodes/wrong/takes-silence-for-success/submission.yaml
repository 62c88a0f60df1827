# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Takes NoResponse for a lost reply, so a pod whose request was lost waits forever.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: error.reason !== "Conflict"
          with: error.reason !== "Conflict" && error.reason !== "NoResponse"
expect: {fails: [assume/survives]}
