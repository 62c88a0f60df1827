apiVersion: labkit.dev/v1
kind: Submission
lab: bad
steps: [{wait: 5s, task: two}, {apply: {file: a.yaml}}]
answers: {laeder: "${etcd.leader.name}"}
