# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Takes every 4xx error of a deletion for "already gone", including 429.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: await cloud.delete(api, id);
          with: await cloud.delete(api, id).catch((error) => { if (error.code < 400 || error.code >= 500) throw error; });
expect: {fails: [delete/deleted]}
