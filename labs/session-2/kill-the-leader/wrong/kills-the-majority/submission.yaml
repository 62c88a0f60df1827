# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
steps:
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
  - fault: {id: second, kill: etcd/leader}
  - wait: 1s
  - start: "etcd/${faults.second.name}"
  - wait: 5s
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
# One of three members is not a majority. Restarting the second member does not undo that.
expect: {fails: [survive/majority, your-turn/stopped]}
