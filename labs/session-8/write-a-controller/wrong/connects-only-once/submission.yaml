# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Sets envFrom only in a new Deployment, so it does not restore a removed entry.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: connect(copy.spec.template.spec.containers[0], key.name);
          with: ""
expect: {fails: [own/repairs]}
