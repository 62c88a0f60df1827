# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Logs an error and returns, so nothing calls it again after a refused write.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: async function reconcile(key, api) {
          with: |
            async function reconcile(key, api) {
              try {
                await sync(key, api);
              } catch (error) {
                console.log(error);
              }
            }

            async function sync(key, api) {
        - replace: |
            const reader = site.status?.observedGeneration === site.metadata.generation ? api : api.live;
            let deployment = await reader.get("Deployment", key);
          with: let deployment = await api.get("Deployment", key);
expect: {fails: [create/survives, update/stale, status/truthful]}
