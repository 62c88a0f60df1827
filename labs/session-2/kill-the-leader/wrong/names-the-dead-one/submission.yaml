# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
steps:
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
answers:
  leader: "${faults.crash.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
expect: {fails: [survive/new-leader, your-turn/stopped]}
