# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Generates the name of a Secret that the cache lacks, so a stale cache leads to two Secrets.
steps:
  - program: {file: websites.js}
expect: {fails: [update/stale, own/repairs, status/truthful]}
