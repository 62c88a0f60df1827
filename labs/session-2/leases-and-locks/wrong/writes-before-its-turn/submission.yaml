# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Writes as b while a still holds the lock. The lease expires only afterwards.
steps:
  - etcdctl: lease grant 10 --id=a
  - etcdctl: put --lease=a nightly/a ""
  - etcdctl: put --lease=a nightly/b ""
  - etcdctl: put report b
  - etcdctl: put report a
  - wait: 15s
answers: {ttl: 10, event: DELETE}
expect: {fails: [hang/held, your-turn/dead]}
