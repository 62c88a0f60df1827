# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
# Lets the longest log win, and then writes the old price again.
steps:
  - raft: hold
  - etcdctl: put color blue
  - raft: {deliver: 2}
  - fault: {id: crash, kill: etcd/etcd1}
  - start: etcd/etcd3
  - raft: release
  - {task: your-turn, start: "etcd/${lastLeader}"}
  - start: "etcd/${etcd.members.filter(m, !m.running)[0].name}"
  - wait: 2m
  - start: "etcd/${etcd.members.filter(m, !m.running)[0].name}"
  - wait: 10s
  - etcdctl: put menu/coffee 4500
answers: {message: AppendEntriesResponse, applied: 1, leader: etcd2, entries: "${badWrites}"}
expect: {fails: [your-turn/discarded]}
