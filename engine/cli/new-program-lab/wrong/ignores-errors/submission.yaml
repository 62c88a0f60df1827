@@SCHEMA:submission@@
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: @@NAME@@
steps:
  - program: {file: passwords.js}
expect: {fails: [create/survives]}
