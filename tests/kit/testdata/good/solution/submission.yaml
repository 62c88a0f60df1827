apiVersion: labkit.dev/v1
kind: Submission
lab: good
steps: [{wait: 5s}]
answers: {leader: "${etcd.leader.name}"}
