# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
# Never lets a leader crash. Later takes the old leader down before the follower is repaired.
steps:
  - etcdctl: "move-leader ${etcd.members.filter(m, !m.isLeader)[0].id}"
  - wait: 2s
  - {task: your-turn, etcdctl: "move-leader ${etcd.members.filter(m, !m.isLeader)[0].id}"}
  - fault: {id: maintenance, kill: "etcd/${etcd.leaderAtTaskStart}"}
  - wait: 300ms
  - heal: trouble
  - wait: 5s
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
expect: {fails: [survive/crashed, your-turn/no-pause]}
