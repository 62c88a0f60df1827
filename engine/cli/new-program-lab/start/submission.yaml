@@SCHEMA:submission@@
apiVersion: labkit.dev/v1
kind: Submission
lab: @@NAME@@
steps: []
