# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Has no finalizer, so it misses a deletion while it is down.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: if (!database) return;
          with: |
            if (!database) {
              for (const id of await cloud.find(api, key)) await cloud.delete(api, id);
              return;
            }
        - replace: const tags = { uid };
          with: const tags = key;
        - replace: |
            const latest = finalizers.includes(FINALIZER) ? database : await setFinalizers([...finalizers, FINALIZER]);
          with: const latest = database;
expect: {fails: [delete/deleted, share/others, retain/same-name]}
