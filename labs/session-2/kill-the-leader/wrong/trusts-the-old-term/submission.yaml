# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
steps:
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.termAtTaskStart}"
  # Answers with one heartbeat interval, as if the followers noticed the failure that quickly.
  outage: 100ms
expect: {fails: [survive/outage-measured, survive/new-term, your-turn/stopped]}
