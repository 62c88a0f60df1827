# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Returns early if the Website has not changed, so it repairs nothing.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: if (!site || site.metadata.deletionTimestamp) return;
          with: |
            if (!site || site.metadata.deletionTimestamp) return;
            if (site.status?.observedGeneration === site.metadata.generation) return;
        - replace: |
            const reader = site.status?.observedGeneration === site.metadata.generation ? api : api.live;
            let deployment = await reader.get("Deployment", key);
          with: let deployment = await api.live.get("Deployment", key);
expect: {fails: [own/repairs, status/reports]}
