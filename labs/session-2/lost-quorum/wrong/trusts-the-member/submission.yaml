# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Believes that each member always has the newest value.
steps:
  - {task: partition, fault: {id: cut, partition: "etcd3 | etcd1, etcd2"}}
  - wait: 5s
  - etcdctl: put color red --endpoints=etcd3 --command-timeout=3s
  - etcdctl: put color green
  - etcdctl: put color green
  - etcdctl: get color --endpoints=etcd3 --consistency=s
  - wait: 10s
  - heal: cut
  - {task: slow, raft: hold}
  - etcdctl: put color blue
  - raft: release
answers: {stale: green, meaning: unknown}
expect: {fails: [partition/stale, your-turn/paid, your-turn/twice]}
