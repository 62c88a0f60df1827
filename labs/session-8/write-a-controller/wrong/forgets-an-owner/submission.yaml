# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Sets no owner on the Secret, which then outlives its Website.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: ownedBy(site, newSecret(site))
          with: newSecret(site)
        - replace: requireOwner(site, secret);
          with: ""
expect: {fails: [own/owned]}
