# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Adds the finalizer only if the policy is Delete, but the policy can change while it is down.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: |
            const latest = finalizers.includes(FINALIZER) ? database : await setFinalizers([...finalizers, FINALIZER]);
          with: |
            let latest = database;
            if (database.spec.deletionPolicy === "Delete" && !finalizers.includes(FINALIZER)) {
              latest = await setFinalizers([...finalizers, FINALIZER]);
            }
expect: {fails: [retain/switched]}
