# yaml-language-server: $schema=../../../../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: secret
steps: []
answers:
  number: 8574
played:
  student: '1001'
  labVersion: 4dee50248996cc0e
  chance: 2520849372663035
  winners:
    etcd, term 2: etcd1
  tasks:
  - id: find
    lasted: 64ms
  tries:
    number:
      count: 1
  exam:
    attempt: 1
    started: 2026-12-29T14:50:16Z
    minutes: 5
