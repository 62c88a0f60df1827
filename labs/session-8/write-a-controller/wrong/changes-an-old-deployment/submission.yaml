# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Takes any Deployment of the right name for its own, and changes it.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: requireOwner(site, deployment);
          with: ""
expect: {fails: [own/owned]}
