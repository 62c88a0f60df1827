# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Expects the events of etcd v2, and mistakes the minute for the duration of the lease.
steps:
  # A lock is a key with a lease. This lease is not renewed, because the machine hangs.
  - etcdctl: lease grant 10 --id=a
  - etcdctl: put --lease=a nightly/a ""
  - etcdctl: put report a
  - wait: 15s
  - {id: b, etcdctl: lock nightly}
  - etcdctl: put report b
  - stop: etcdctl/b
  - etcdctl: put report a
answers: {ttl: 60, event: EXPIRE}
expect: {fails: [hang/ttl, hang/event, your-turn/dead]}
