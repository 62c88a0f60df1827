# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Remembers the names of its Secrets in a variable, which a crash erases.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: async function reconcile(key, api) {
          with: |
            const secretNames = new Map();

            async function reconcile(key, api) {
        - replace: |
            const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
            requireOwner(site, secret);
          with: |
            if (!secretNames.has(site.metadata.uid)) {
              const secret = await api.create(ownedBy(site, newSecret(site)));
              secretNames.set(site.metadata.uid, secret.metadata.name);
            }
            const secretName = secretNames.get(site.metadata.uid);
        - replace: newDeployment(site, key.name)
          with: newDeployment(site, secretName)
        - replace: containers[0], key.name
          with: containers[0], secretName
        - replace: name, namespace, labels
          with: |
            generateName: `${name}-`, namespace, labels
expect: {fails: [create/survives, update/quiet, own/repairs, status/reports]}
