# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Removes the finalizer before it deletes the instance.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: if (!finalizers.includes(FINALIZER)) return;
          with: |
            if (!finalizers.includes(FINALIZER)) return;
            await setFinalizers(finalizers.filter((name) => name !== FINALIZER));
        - replace: await setFinalizers(finalizers.filter((name) => name !== FINALIZER));
          with: ""
expect: {fails: [delete/deleted]}
