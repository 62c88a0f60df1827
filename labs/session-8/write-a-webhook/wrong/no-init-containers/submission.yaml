# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Forgets init containers.
# A foreign image gets in as an init container.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: return [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
          with: return pod.spec.containers;
expect: {fails: [images/enforced, old-pods/tolerated, sidecar/injected]}
