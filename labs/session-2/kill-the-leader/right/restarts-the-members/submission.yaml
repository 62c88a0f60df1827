# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
# Restarts the dead leader before answering, and later the faulty follower.
steps:
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
  - start: "etcd/${faults.crash.name}"
  - wait: 2s
  - {task: your-turn, fault: {id: restart, kill: "etcd/${etcd.members.filter(m, !m.isLeader)[1].name}"}}
  - start: "etcd/${faults.restart.name}"
  - {only: {trouble: cut-off}, heal: trouble}
  - wait: 3s
  - etcdctl: "move-leader ${etcd.members.filter(m, !m.isLeader)[0].id}"
  - stop: "etcd/${etcd.leaderAtTaskStart}"
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
