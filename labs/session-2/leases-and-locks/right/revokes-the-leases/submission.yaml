# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Detaches the setting from any lease, and revokes the leases of the dead clients.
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
  - {task: your-turn, etcdctl: put settings/currency KRW}
  - etcdctl: lease revoke ${waiter}c9b3c51e08f2
  - {only: {cause: [long-lease, shared-lease]}, etcdctl: "lease revoke ${holder}d9b3c51e07a4"}
  - {only: {cause: no-lease}, etcdctl: "del invoices/${holder}d9b3c51e07a4"}
answers: {ttl: 10, event: DELETE}
