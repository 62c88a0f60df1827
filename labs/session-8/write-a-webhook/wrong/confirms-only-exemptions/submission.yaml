# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Asks the API server only before it grants an exemption.
# With a stale cache, a new exemption is ignored.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: const namespace = await api.live.get("Namespace", { name });
          with: |
            if ((await api.get("Namespace", { name }))?.metadata.labels?.images !== "any") return false;
            const namespace = await api.live.get("Namespace", { name });
expect: {fails: [exemption/current]}
