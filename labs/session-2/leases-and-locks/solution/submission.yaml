# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leases-and-locks
steps:
  - etcdRequest: {method: Watch, body: {key: nightly/, range_end: nightly0}}
  # A lock is a key with a lease. This lease is not renewed, because the machine hangs.
  - etcdctl: lease grant 10 --id=a
  - etcdctl: put --lease=a nightly/a ""
  - etcdctl: put report a
  - wait: 15s
  - {id: b, etcdctl: lock nightly}
  - etcdctl: put report b
  - stop: etcdctl/b
  - etcdctl: put report a
  - {task: your-turn, etcdctl: "del invoices/${holder}d9b3c51e07a4"}
  - etcdctl: del invoices/${waiter}c9b3c51e08f2
answers: {ttl: 10, event: DELETE}
equivalent:
  - mutants: [without-step-4, step-4.etcdctl]
    because:
      en: The writes of machine a before the pause do not matter.
      ko: 멈추기 전에 a가 무엇을 썼는지는 상관없습니다.
  - mutants: [without-step-1]
    because: {en: The watch only shows the events., ko: watch는 이벤트를 보여 줄 뿐입니다.}
