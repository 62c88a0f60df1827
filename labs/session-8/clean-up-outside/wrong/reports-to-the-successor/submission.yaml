# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Patches the status without a resourceVersion, so an old ID can land on a new Database of the same name.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: api.updateStatus({ ...latest, status
          with: api.patchStatus(database, { status
expect: {fails: [retain/successor]}
