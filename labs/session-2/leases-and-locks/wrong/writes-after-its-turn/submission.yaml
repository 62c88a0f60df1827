# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Releases the lock of b before b writes.
steps:
  - etcdctl: lease grant 10 --id=a
  - etcdctl: put --lease=a nightly/a ""
  - wait: 15s
  - {id: b, etcdctl: lock nightly}
  - stop: etcdctl/b
  - etcdctl: put report b
  - etcdctl: put report a
answers: {ttl: 10, event: DELETE}
expect: {fails: [hang/held, your-turn/dead]}
