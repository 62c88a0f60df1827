# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Releases the Database after three failed attempts to delete its instance.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: for (const id of await cloud.find(api, tags)) await cloud.delete(api, id);
          with: |
            for (let attempt = 0; attempt < 3; attempt++) {
              for (const id of await cloud.find(api, tags)) await cloud.delete(api, id).catch(console.log);
            }
expect: {fails: [delete/deleted]}
