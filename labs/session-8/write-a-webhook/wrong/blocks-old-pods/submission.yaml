# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Judges the whole pod instead of the change.
# The finalizer of an old pod cannot be removed.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            const old = request.oldObject ? images(request.oldObject) : [];
            const foreign = images(pod).find((image) => !image.startsWith(REGISTRY) && !old.includes(image));
          with: const foreign = images(pod).find((image) => !image.startsWith(REGISTRY));
expect: {fails: [old-pods/tolerated]}
