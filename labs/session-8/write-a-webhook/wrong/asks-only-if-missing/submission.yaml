# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Asks the API server only if the cache lacks the namespace.
# A stale cache has the namespace, but with its old labels.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: await api.live.get("Namespace", { name })
          with: (await api.get("Namespace", { name })) ?? (await api.live.get("Namespace", { name }))
expect: {fails: [exemption/current]}
