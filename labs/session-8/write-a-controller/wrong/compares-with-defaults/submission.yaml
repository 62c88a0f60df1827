# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Compares its own spec with the stored one, which has defaults, so it writes in every call.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: equal(copy, deployment)
          with: equal(newDeployment(site, key.name).spec, deployment.spec)
expect: {fails: [update/quiet, status/reports]}
