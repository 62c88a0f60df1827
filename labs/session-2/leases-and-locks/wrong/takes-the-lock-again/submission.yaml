# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Starts machine a again instead of letting it resume, so it gets a new lock and keeps it.
steps:
  - etcdctl: lease grant 10 --id=a
  - etcdctl: put --lease=a nightly/a ""
  - wait: 15s
  - {id: b, etcdctl: lock nightly}
  - etcdctl: put report b
  - stop: etcdctl/b
  - {id: a, etcdctl: lock nightly}
  - etcdctl: put report a
answers: {ttl: 10, event: DELETE}
expect: {fails: [hang/free, your-turn/dead]}
