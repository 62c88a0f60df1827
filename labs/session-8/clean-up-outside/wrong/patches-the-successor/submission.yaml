# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Removes its finalizer without a resourceVersion, so the patch can hit a new Database of the same name.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: await setFinalizers(finalizers.filter((name) => name !== FINALIZER));
          with: |
            await api.patch(database, { metadata: { finalizers: finalizers.filter((name) => name !== FINALIZER) } });
expect: {fails: [retain/successor]}
