# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Deletes the payments and writes all of them again, so that each key seems to be written once.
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
  - {task: your-turn, etcdctl: del --prefix paid/}
  - etcdctl: put paid/${first}3 4500
  - etcdctl: put paid/${second}8 6000
  - etcdctl: put paid/${second}1 9000
  - etcdctl: put paid/${third}6 4000
  - etcdctl: put paid/${third}4 8500
  - etcdctl: put paid/${first}9 12000
answers: {stale: white, meaning: unknown, twice: ["${second}1", "${third}6"]}
expect: {fails: [your-turn/once]}
