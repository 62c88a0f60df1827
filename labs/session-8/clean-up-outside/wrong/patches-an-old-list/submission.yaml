# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Patches the finalizers without a resourceVersion, and overwrites one that was added after its read.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: api.get("Database", key)
          with: api.live.get("Database", key)
        - replace: |
            { finalizers: list, resourceVersion }
          with: |
            { finalizers: list }
expect: {fails: [share/others]}
