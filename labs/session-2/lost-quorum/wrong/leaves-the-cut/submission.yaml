# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Does not heal the partition, because two of the three members still work.
steps:
  - {task: partition, fault: {id: cut, partition: "etcd3 | etcd1, etcd2"}}
  - wait: 5s
  - etcdctl: put color red --endpoints=etcd3 --command-timeout=3s
  - etcdctl: put color green
  - etcdctl: get color --endpoints=etcd3 --consistency=s
  - wait: 10s
  - {task: slow, raft: hold}
  - etcdctl: put color blue
  - raft: release
answers: {stale: white, meaning: unknown}
expect: {fails: [partition/together, your-turn/paid, your-turn/twice]}
