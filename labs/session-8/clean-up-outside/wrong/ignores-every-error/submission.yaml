# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Takes every error of the delete for NotFound, and removes the finalizer anyway.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: cloud.delete(api, id)
          with: cloud.delete(api, id).catch(() => {})
expect: {fails: [delete/deleted]}
