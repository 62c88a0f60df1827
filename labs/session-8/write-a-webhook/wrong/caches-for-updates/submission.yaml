# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Reads the namespace from the cache for an update, so an exemption outlasts its label.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: |
            if (foreign && !(await isExempt(request.namespace, api))) {
          with: |
            const source = request.oldObject ? { live: api } : api;
            if (foreign && !(await isExempt(request.namespace, source))) {
expect: {fails: [exemption/current]}
