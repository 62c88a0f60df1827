apiVersion: labkit.dev/v1
kind: Submission
lab: later
steps: [{kubectl: "create configmap @withheld-check@"}]
