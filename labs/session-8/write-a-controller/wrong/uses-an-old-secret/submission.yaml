# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Takes any Secret of the right name for its own, so a new Website gets the password of a deleted one.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: requireOwner(site, secret);
          with: ""
expect: {fails: [own/owned]}
