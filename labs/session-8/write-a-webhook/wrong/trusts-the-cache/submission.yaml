# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Reads the namespace from the cache.
# With a stale cache, a pod gets in after the exemption has ended.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: api.live.get
          with: api.get
expect: {fails: [exemption/current]}
