# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
# Believes that OK means that every running member has applied the write, and that any of them can become the next leader.
steps:
  - raft: hold
  - etcdctl: put color blue
  - raft: {deliver: 2}
  - fault: {id: crash, kill: etcd/etcd1}
  - start: etcd/etcd3
  - raft: release
answers: {message: AppendEntries, applied: 2, leader: etcd3}
expect: {fails: [crash/message, crash/applied, crash/leader, your-turn/running]}
