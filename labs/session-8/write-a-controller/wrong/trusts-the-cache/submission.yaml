# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Generates the name of a Secret that the cache lacks, so a stale cache leads to two Secrets.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
          with: |
            let [secret] = await api.list("Secret", { namespace: key.namespace, labels: { website: key.name } });
            if (!secret) secret = await api.create(ownedBy(site, newSecret(site)));
        - replace: |
            const reader = site.status?.observedGeneration === site.metadata.generation ? api : api.live;
            let deployment = await reader.get("Deployment", key);
          with: let deployment = await api.get("Deployment", key);
        - replace: newDeployment(site, key.name)
          with: newDeployment(site, secret.metadata.name)
        - replace: containers[0], key.name
          with: containers[0], secret.metadata.name
        - replace: name, namespace, labels
          with: |
            generateName: `${name}-`, namespace, labels
expect: {fails: [update/stale, own/repairs, status/truthful]}
