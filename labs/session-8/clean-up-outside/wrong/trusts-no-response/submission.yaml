# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: clean-up-outside
# Takes a deletion without a response for a success, although the request may have been lost.
steps:
  - program:
      from: solution/databases.js
      edits:
        - replace: await cloud.delete(api, id);
          with: await cloud.delete(api, id).catch((error) => { if (error.reason !== "NoResponse") throw error; });
expect: {fails: [delete/deleted]}
