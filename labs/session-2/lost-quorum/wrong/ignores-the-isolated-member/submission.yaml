# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Neither writes nor reads color on etcd3, and repeats a payment that was stored.
steps:
  - {task: partition, fault: {id: cut, partition: "etcd3 | etcd1, etcd2"}}
  - wait: 5s
  - etcdctl: put color green
  - etcdctl: get nothing --endpoints=etcd3 --consistency=s
  - heal: cut
  - {task: slow, raft: hold}
  - etcdctl: put color blue
  - raft: release
  - {task: your-turn, etcdctl: "put paid/${second}1 9000"}
  - etcdctl: put paid/${third}4 8500
  - etcdctl: put paid/${first}9 12000
answers: {stale: white, meaning: unknown, twice: ["${second}1", "${third}6"]}
expect: {fails: [partition/refused, partition/asked, your-turn/once]}
