# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Lets machine a release the lock, so no lease expires. Later deletes the report along with the dead clients.
steps:
  - {id: a, etcdctl: lock nightly}
  - stop: etcdctl/a
  - {id: b, etcdctl: lock nightly}
  - etcdctl: put report b
  - stop: etcdctl/b
  - etcdctl: put report a
  - {task: your-turn, etcdctl: "del invoices/${holder}d9b3c51e07a4"}
  - etcdctl: del invoices/${waiter}c9b3c51e08f2
  - etcdctl: del report
answers: {ttl: 10, event: DELETE}
expect: {fails: [hang/expired, your-turn/report-kept]}
