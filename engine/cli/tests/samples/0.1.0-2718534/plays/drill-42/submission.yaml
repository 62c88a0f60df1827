# yaml-language-server: $schema=../../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: drill-42
steps:
- task: repair
  at: 91ms
  etcdctl: put -- door open
answers: {}
played:
  labVersion: cb55b2f083aef556
  chance: 2438074537335575
  winners:
    etcd, term 2: etcd1
  tasks:
  - id: repair
    lasted: 96ms
    done: true
