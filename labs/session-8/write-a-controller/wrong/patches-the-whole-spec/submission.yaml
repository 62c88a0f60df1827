# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Patches the whole spec, whose list of containers replaces the stored one with the fields of others.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: api.update(copy)
          with: |
            api.patch(deployment, { spec: newDeployment(site, key.name).spec })
expect: {fails: [update/follows, own/repairs]}
