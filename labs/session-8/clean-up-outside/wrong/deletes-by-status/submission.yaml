# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Concludes from an empty status that there is no instance to delete.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: for (const id of await cloud.find(api, tags)) await cloud.delete(api, id);
          with: |
            const id = database.status?.instanceId;
            if ((await cloud.find(api, tags)).includes(id)) await cloud.delete(api, id);
expect: {fails: [delete/short-lived]}
