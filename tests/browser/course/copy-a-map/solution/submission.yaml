apiVersion: labkit.dev/v1
kind: Submission
lab: copy-a-map
steps: [{ program: { file: copier.js } }]
