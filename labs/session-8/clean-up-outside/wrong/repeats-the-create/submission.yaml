# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Repeats a failed create without looking whether it has had its effect.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: cloud.create(api, tags)
          with: cloud.create(api, tags).catch(() => cloud.create(api, tags))
expect: {fails: [create/once]}
