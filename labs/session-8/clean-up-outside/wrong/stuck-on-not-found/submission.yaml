# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Never gets past the NotFound of an instance that it has already deleted.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: for (const id of await cloud.find(api, tags)) await cloud.delete(api, id);
          with: |
            const id = database.status?.instanceId ?? (await cloud.find(api, tags))[0];
            if (id) await cloud.delete(api, id);
expect: {fails: [delete/deleted, retain/successor]}
