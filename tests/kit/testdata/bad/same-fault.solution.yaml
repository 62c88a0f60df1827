apiVersion: labkit.dev/v1
kind: Submission
lab: good
steps: [{fault: {id: crash, kill: etcd/leader}}]
answers: {leader: "${etcd.leader.name}"}
