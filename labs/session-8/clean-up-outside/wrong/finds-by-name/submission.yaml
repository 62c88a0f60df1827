# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Tags by name, so a new Database adopts the retained instance of an earlier one, and deletes it.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: const tags = { uid };
          with: |
            const tags = { namespace: key.namespace, name: key.name };
expect: {fails: [retain/same-name]}
