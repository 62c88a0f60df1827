# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
# Lets the repaired follower catch up, and makes it the leader.
steps:
  - etcdctl: endpoint status --cluster -w table
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
  - etcdctl: endpoint status --cluster -w table
  - etcdctl: get seq/ --prefix --keys-only --limit=3
  - {task: your-turn, heal: trouble}
  - wait: 2s
  - etcdctl: "move-leader ${etcd.members.filter(m, !m.isLeader)[1].id}"
  - fault: {id: maintenance, kill: "etcd/${etcd.leaderAtTaskStart}"}
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
