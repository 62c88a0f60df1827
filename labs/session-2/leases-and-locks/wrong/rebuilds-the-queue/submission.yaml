# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
# Grants two leases but takes no lock. Later empties the queue, and fills it with keys of its own.
steps:
  - etcdctl: lease grant 10
  - etcdctl: lease grant 10
  - etcdctl: put report b
  - etcdctl: put report a
  - {task: your-turn, etcdctl: del --prefix invoices/}
  - etcdctl: put invoices/c ""
  - etcdctl: put invoices/d ""
answers: {ttl: 10, event: DELETE}
expect: {fails: [hang/locked, your-turn/places]}
