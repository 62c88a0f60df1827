apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: good
steps: []
answers: {}
