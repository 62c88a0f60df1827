# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Writes green before it tries red. Retries payments on the condition that their keys do not exist.
steps:
  - {task: partition, fault: {id: cut, partition: "etcd3 | etcd1, etcd2"}}
  - wait: 5s
  - etcdctl: put color green
  - etcdctl: get color --endpoints=etcd3 --consistency=s
  - etcdctl: put color red --endpoints=etcd3 --command-timeout=3s
  - wait: 10s
  - heal: cut
  - {task: slow, raft: hold}
  - etcdctl: put color blue
  - raft: release
  - {task: your-turn, etcdctl: get --prefix paid/}
  - etcdctl: |
      txn
      create("paid/${first}9") = "0"

      put paid/${first}9 12000
  - etcdctl: |
      txn
      create("paid/${third}4") = "0"

      put paid/${third}4 8500
  - etcdctl: |
      txn
      create("paid/${third}6") = "0"

      put paid/${third}6 4000
  - etcdctl: |
      txn
      create("paid/${second}1") = "0"

      put paid/${second}1 9000
answers: {stale: white, meaning: unknown, twice: "paid/${third}6 paid/${second}1"}
