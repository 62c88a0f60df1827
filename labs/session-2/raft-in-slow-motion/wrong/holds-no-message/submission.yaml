# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
# Lets the messages flow. Later lets the longest log win, and rebuilds the menu by hand.
steps:
  - etcdctl: put color blue
  - fault: {id: crash, kill: etcd/etcd1}
  - start: etcd/etcd3
  - {task: your-turn, start: "etcd/${lastLeader}"}
  - start: "etcd/${etcd.members.filter(m, !m.running)[0].name}"
  - wait: 2m
  - start: "etcd/${etcd.members.filter(m, !m.running)[0].name}"
  - wait: 10s
  - etcdctl: del --prefix menu/
  - etcdctl: put menu/coffee 4500
  - etcdctl: put menu/tea 4000
answers: {message: AppendEntriesResponse, applied: 1, leader: etcd2, entries: "${badWrites}"}
expect: {fails: [crash/held, your-turn/discarded]}
