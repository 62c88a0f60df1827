# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Tags by name and creationTimestamp, which two Databases share if they are created in the same second.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: |
            const tags = { uid };
          with: |
            const created = String(Date.parse(database.metadata.creationTimestamp));
            const tags = { namespace: key.namespace, name: key.name, created };
expect: {fails: [retain/same-name]}
