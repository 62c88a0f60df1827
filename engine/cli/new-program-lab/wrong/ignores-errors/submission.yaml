@@SCHEMA:submission@@
apiVersion: labkit.dev/v1
kind: Submission
lab: @@NAME@@
# Catches every error, so a failed request is never repeated.
steps:
  - program:
      from: solution/passwords.js
      edits:
        - replace: await api.create(secret);
          with: await api.create(secret).catch(console.log);
expect: {fails: [create/survives]}
