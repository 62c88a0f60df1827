# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
# Releases all messages at once, and hands the leadership over, so that no member fails.
steps:
  - raft: hold
  - etcdctl: put color blue
  - raft: release
  - etcdctl: "move-leader ${etcd.members[1].id}"
answers: {message: AppendEntriesResponse, applied: 1, leader: etcd2}
expect: {fails: [crash/killed, your-turn/running]}
