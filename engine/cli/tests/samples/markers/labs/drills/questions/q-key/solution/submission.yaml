apiVersion: labkit.dev/v1
kind: Submission
lab: q-key
steps: [{etcdctl: put a b}, {etcdctl: put x @question-solution@}]
