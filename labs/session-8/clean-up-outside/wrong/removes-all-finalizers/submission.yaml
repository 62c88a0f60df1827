# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Removes the finalizers of other controllers along with its own.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: await setFinalizers(finalizers.filter((name) => name !== FINALIZER));
          with: await setFinalizers(null);
expect: {fails: [share/others, retain/switched]}
