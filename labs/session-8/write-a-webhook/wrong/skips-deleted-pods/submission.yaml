# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Allows every update of a pod that is being deleted.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: if (!pod.spec.containers) return
          with: if (!pod.spec.containers || pod.metadata.deletionTimestamp) return
expect: {fails: [old-pods/tolerated]}
