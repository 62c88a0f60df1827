apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: note
steps: [{etcdctl: put topic networks}]
answers: {size: 1}
