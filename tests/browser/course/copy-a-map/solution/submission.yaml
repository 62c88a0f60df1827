apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: copy-a-map
steps: [{ program: { file: copier.js } }]
