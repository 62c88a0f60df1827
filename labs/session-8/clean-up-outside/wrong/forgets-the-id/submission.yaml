# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Knows its instance only from the status, so a crash before that write loses the ID.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: (await cloud.find(api, tags))[0]
          with: database.status?.instanceId
expect: {fails: [create/once, retain/same-name]}
