apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: kill-the-leader
steps:
- task: survive
  wait: 12s
- etcdctl: put -- note "the leader \"died\""
answers:
  leader: etcd2
  outage: 1600ms
  term: 3
observed:
  leader: etcd2
  outage: 1.55
  term: 3
