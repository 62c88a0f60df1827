@@SCHEMA:submission@@
apiVersion: labkit.dev/v1
kind: Submission
lab: @@NAME@@
steps:
  - program: {file: passwords.js}
