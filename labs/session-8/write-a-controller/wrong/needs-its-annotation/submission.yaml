# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Reads an annotation of its own, and fails in every call once somebody has removed all annotations.
steps:
  - program:
      from: right/live-reads-and-patches/websites.js
      edits:
        - replace: annotations?.secret
          with: annotations.secret
expect: {fails: [own/repairs]}
