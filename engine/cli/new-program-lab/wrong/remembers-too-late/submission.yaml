@@SCHEMA:submission@@
apiVersion: labkit.dev/v1
kind: Submission
lab: @@NAME@@
# Notes a generated name in an annotation, so a crash between the two writes leads to a second Secret.
steps:
  - program:
      from: solution/passwords.js
      edits:
        - replace: api.get("ConfigMap", key)
          with: api.live.get("ConfigMap", key)
        - replace: await api.get("Secret", key)
          with: app.metadata.annotations?.secret
        - replace: "name: key.name"
          with: "generateName: `${key.name}-`"
        - replace: await api.create(secret);
          with: |
            const created = await api.create(secret);
            await api.patch(app, { metadata: { annotations: { secret: created.metadata.name } } });
expect: {fails: [create/survives]}
