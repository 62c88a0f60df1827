# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Removes every finalizer of its own domain.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: name !== FINALIZER
          with: |
            !name.startsWith("shop.example/")
expect: {fails: [share/others]}
