# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
# Believes that a write is safe as soon as the leader has it.
steps:
  - raft: hold
  - etcdctl: put color blue
  - fault: {id: crash, kill: etcd/etcd1}
  - start: etcd/etcd3
  - raft: release
answers: {message: AppendEntriesResponse, applied: 1, leader: etcd2}
expect: {fails: [crash/held, your-turn/running]}
