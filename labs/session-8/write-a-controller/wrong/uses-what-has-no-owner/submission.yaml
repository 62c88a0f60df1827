# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Takes an object without an owner for its own.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: if (!isControlledBy(object, site))
          with: if (object.metadata.ownerReferences && !isControlledBy(object, site))
expect: {fails: [own/owned]}
