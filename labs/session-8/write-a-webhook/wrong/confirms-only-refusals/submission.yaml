# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Asks the API server only before it refuses a pod.
# With a stale cache, an exemption that has ended is still honored.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: const namespace = await api.live.get("Namespace", { name });
          with: |
            if ((await api.get("Namespace", { name }))?.metadata.labels?.images === "any") return true;
            const namespace = await api.live.get("Namespace", { name });
expect: {fails: [exemption/current]}
