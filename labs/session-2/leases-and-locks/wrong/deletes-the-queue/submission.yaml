# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Frees the lock by deleting the keys of all clients.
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
  - {task: your-turn, etcdctl: del --prefix invoices/}
answers: {ttl: 10, event: DELETE}
expect: {fails: [your-turn/queue]}
