# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Does not count a pod in the phase Unknown.
steps:
  - program:
      from: solution/packer.js
      edits:
        - replace: |
            !["Succeeded", "Failed"].includes
          with: |
            ["Pending", "Running"].includes
expect: {fails: [fit/fits]}
