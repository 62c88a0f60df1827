apiVersion: labkit.dev/v1
kind: Submission
lab: colors
steps: [{ etcdctl: put sky blue }, { task: change, etcdctl: put sky black }, { task: add, etcdctl: put grass green }]
answers: { revision: 2 }
