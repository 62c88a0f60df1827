apiVersion: labkit.dev/v1
kind: Submission
lab: come-back
steps: [{ kubectl: create deployment web --image=nginx }, { wait: 10s }]
