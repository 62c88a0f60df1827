# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Notes a Secret until the cache has it, but has no note if the reply was lost.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: async function reconcile(key, api) {
          with: |
            const expected = new Map();

            async function reconcile(key, api) {
        - replace: const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
          with: |
            const { uid } = site.metadata;
            let [secret] = await api.list("Secret", { namespace: key.namespace, labels: { website: key.name } });
            if (secret) {
              expected.delete(uid);
            } else {
              secret = expected.get(uid) ?? (await api.create(ownedBy(site, newSecret(site))));
              expected.set(uid, secret);
            }
        - replace: newDeployment(site, key.name)
          with: newDeployment(site, secret.metadata.name)
        - replace: |
            copy.spec.template.spec.containers[0].image = site.spec.image;
            connect(copy.spec.template.spec.containers[0], key.name);
          with: |
            const [web] = copy.spec.template.spec.containers;
            web.image = site.spec.image;
            copy.metadata.annotations ??= { secret: secret.metadata.name };
            web.envFrom = web.envFrom?.filter((entry) => entry.secretRef?.name !== copy.metadata.annotations.secret);
            copy.metadata.annotations.secret = secret.metadata.name;
            connect(web, secret.metadata.name);
        - replace: name, namespace, labels
          with: |
            generateName: `${name}-`, namespace, labels
        - replace: |
            metadata: { name, namespace },
          with: |
            metadata: { name, namespace, annotations: { secret: secretName } },
expect: {fails: [own/repairs]}
