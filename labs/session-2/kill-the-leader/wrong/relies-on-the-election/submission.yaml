# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
# Repairs the follower, but kills the leader without a handover.
steps:
  - etcdctl: endpoint status --cluster -w table
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
  - etcdctl: endpoint status --cluster -w table
  - etcdctl: get seq/ --prefix --keys-only --limit=3
  - {task: your-turn, heal: trouble}
  - fault: {id: maintenance, kill: "etcd/${etcd.leaderAtTaskStart}"}
  - wait: 8s
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
expect: {fails: [your-turn/no-pause]}
