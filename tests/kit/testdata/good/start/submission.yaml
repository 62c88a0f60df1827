apiVersion: labkit.dev/v1
kind: Submission
lab: good
steps: []
answers: {}
