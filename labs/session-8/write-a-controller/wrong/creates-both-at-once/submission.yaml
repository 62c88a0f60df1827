# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Takes a missing Deployment for a missing Secret, so a crash between the two writes leaves two Secrets.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: |
            const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
            requireOwner(site, secret);
          with: ""
        - replace: |
            const reader = site.status?.observedGeneration === site.metadata.generation ? api : api.live;
            let deployment = await reader.get("Deployment", key);
            if (!deployment) deployment = await api.create(ownedBy(site, newDeployment(site, key.name)));
          with: |
            let deployment = await api.get("Deployment", key);
            if (!deployment) {
              const secret = await api.create(ownedBy(site, newSecret(site)));
              deployment = await api.create(ownedBy(site, newDeployment(site, secret.metadata.name)));
            }
        - replace: connect(copy.spec.template.spec.containers[0], key.name);
          with: ""
        - replace: name, namespace, labels
          with: |
            generateName: `${name}-`, namespace, labels
expect: {fails: [create/survives, update/stale, own/repairs, status/truthful]}
