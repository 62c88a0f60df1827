apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: kill-the-leader
steps:
  - etcdctl: endpoint status --cluster -w table
  - wait: {until: "has(faults.crash) && etcd.leader.name != '' && etcd.leader.name != etcd.leaderAtTaskStart", atMost: 30s}
  - wait: 1s
  - etcdctl: endpoint status --cluster -w table
  - etcdctl: get seq/ --prefix --keys-only --limit=3
answers: {term: 3}
