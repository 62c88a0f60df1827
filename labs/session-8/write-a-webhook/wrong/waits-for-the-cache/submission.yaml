# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-webhook
# Gives the cache a second to catch up.
# No pause is long enough for every stale cache.
steps:
  - program:
      from: solution/gate.js
      edits:
        - replace: const namespace = await api.live.get("Namespace", { name });
          with: |
            await sleep(1);
            const namespace = await api.get("Namespace", { name });
expect: {fails: [exemption/current]}
