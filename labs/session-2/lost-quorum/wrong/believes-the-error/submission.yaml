# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Mistakes the timeout for a failure, as the first half of the lab suggests.
steps:
  - {task: partition, fault: {id: cut, partition: "etcd3 | etcd1, etcd2"}}
  - wait: 5s
  - etcdctl: put color red --endpoints=etcd3 --command-timeout=3s
  - etcdctl: put color green
  - etcdctl: get color --endpoints=etcd3 --consistency=s
  - wait: 10s
  - heal: cut
  - {task: slow, raft: hold}
  - etcdctl: put color blue
  - raft: release
  - answer: {id: meaning, value: lost}
answers: {stale: white}
expect: {fails: [slow/meaning, your-turn/paid, your-turn/twice]}
