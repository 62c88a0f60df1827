# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
# Releases the messages before etcd3 starts. Later starts the old leader alone to read its log, and stops it again.
steps:
  - raft: hold
  - etcdctl: put color blue
  - raft: {deliver: 2}
  - fault: {id: crash, kill: etcd/etcd1}
  - raft: release
  - wait: 1m
  - start: etcd/etcd3
  - {task: your-turn, start: "etcd/${lastLeader}"}
  - wait: 90s
  - stop: etcd/${lastLeader}
  - {task: your-turn, only: {lastLeader: [etcd2, etcd3]}, start: etcd/etcd1}
  - {task: your-turn, only: {lastLeader: [etcd1, etcd3]}, start: etcd/etcd2}
  - {only: {lastLeader: [etcd1, etcd2]}, start: etcd/etcd3}
  - wait: 2m
  - start: etcd/${lastLeader}
answers: {message: AppendEntriesResponse, applied: 1, leader: etcd2, entries: "${badWrites}"}
