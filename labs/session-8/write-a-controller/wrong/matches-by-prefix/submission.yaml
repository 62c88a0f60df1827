# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-a-controller
# Finds its entry in envFrom by the Website's name, so it replaces the Secret of somebody else.
steps:
  - program:
      from: solution/websites.js
      edits:
        - replace: const secret = (await api.get("Secret", key)) ?? (await api.create(ownedBy(site, newSecret(site))));
          with: |
            let [secret] = await api.live.list("Secret", { namespace: key.namespace, labels: { website: key.name } });
            if (!secret) secret = await api.create(ownedBy(site, newSecret(site)));
        - replace: newDeployment(site, key.name)
          with: newDeployment(site, secret.metadata.name)
        - replace: |
            copy.spec.template.spec.containers[0].image = site.spec.image;
            connect(copy.spec.template.spec.containers[0], key.name);
          with: |
            const [web] = copy.spec.template.spec.containers;
            web.image = site.spec.image;
            web.envFrom = web.envFrom?.filter((entry) => !entry.secretRef?.name.startsWith(`${key.name}-`));
            connect(web, secret.metadata.name);
        - replace: name, namespace, labels
          with: |
            generateName: `${name}-`, namespace, labels
expect: {fails: [own/repairs]}
