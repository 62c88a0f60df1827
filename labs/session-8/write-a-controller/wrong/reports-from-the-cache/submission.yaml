# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Reports a generation because a stale Deployment has its spec, although the stored one does not.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: |
            const reader = site.status?.observedGeneration === site.metadata.generation ? api : api.live;
            let deployment = await reader.get("Deployment", key);
          with: let deployment = await api.get("Deployment", key);
expect: {fails: [status/truthful]}
