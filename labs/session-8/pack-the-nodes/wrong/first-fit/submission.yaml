# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: pack-the-nodes
# Takes the first node on which the pod fits, and trusts the cache.
steps:
  - program:
      from: wrong/trusts-the-cache/packer.js
      edits:
        - replace: fitting.sort((one, other) => free(one, "cpu") - free(other, "cpu"));
          with: ""
expect: {fails: [pack/nodes, stale/burst, assume/remembers]}
