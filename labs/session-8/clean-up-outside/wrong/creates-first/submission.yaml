# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Creates the instance before it adds the finalizer.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: |
            const latest = finalizers.includes(FINALIZER) ? database : await setFinalizers([...finalizers, FINALIZER]);
            const instanceId = (await cloud.find(api, tags))[0] ?? (await cloud.create(api, tags));
          with: |
            const instanceId = (await cloud.find(api, tags))[0] ?? (await cloud.create(api, tags));
            const latest = finalizers.includes(FINALIZER) ? database : await setFinalizers([...finalizers, FINALIZER]);
expect: {fails: [delete/short-lived]}
