# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Takes an existing Secret for an existing Deployment, so a crash between the two writes leaves no Deployment.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: |
            const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
            requireOwner(site, secret);
          with: |
            const cached = await api.get("Secret", key);
            if (cached) requireOwner(site, cached);
            if (!cached) {
              await api.create(ownedBy(site, newSecret(site)));
              await api.create(ownedBy(site, newDeployment(site, key.name)));
            }
        - replace: |
            const reader = site.status?.observedGeneration === site.metadata.generation ? api : api.live;
            let deployment = await reader.get("Deployment", key);
            if (!deployment) deployment = await api.create(ownedBy(site, newDeployment(site, key.name)));
          with: |
            const deployment = await api.get("Deployment", key);
            if (!deployment) return;
expect: {fails: [create/survives, update/stale, own/owned, status/truthful]}
