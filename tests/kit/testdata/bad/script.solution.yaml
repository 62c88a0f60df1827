apiVersion: labkit.dev/v1
kind: Submission
lab: good
script: etcdctl get seq
answers: {leader: "${etcd.leader.name}"}
