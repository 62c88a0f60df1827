# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
# Kills the leader, but then also separates the other two members, and deletes the numbers together with their history.
steps:
  - wait: 1s
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
  - fault: {id: split, partition: "etcd1 | etcd2 | etcd3"}
  - wait: 6s
  - heal: split
  - wait: 5s
  - etcdctl: del seq/ --prefix
  - etcdctl: "compaction ${etcd.revision}"
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
expect: {fails: [survive/no-write-lost, survive/outage, your-turn/stopped]}
