# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: replace-a-member
steps:
  - etcdctl: put maintenance upgrade
  - etcdctl: &claim |
      txn
      value("maintenance") = "free"

      put maintenance etcd3
  - etcdctl: put maintenance free
  - etcdctl: *claim
  - etcdctl: *claim
  - {task: replace, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - etcdctl: member add etcd3 --learner --peer-urls=https://etcd3:2380
  - start: etcd/etcd3
  - wait: 2s
  - etcdctl: "member promote ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"
  - {task: your-turn, etcdctl: member list}
  - {only: {leftover: typo}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'ectd3')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd4')[0].id}"}
  - {only: {leftover: learner}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - {only: {leftover: [typo, learner]}, etcdctl: "member add etcd3 --learner --peer-urls=https://etcd3:2380"}
  - {only: {leftover: [typo, learner]}, start: etcd/etcd3}
  - {only: {leftover: [typo, learner]}, wait: 2s}
  - etcdctl: "member promote ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"
  - etcdctl: |
      txn
      value("maintenance") = "ticket-${ticket}"

      put last-repair ticket-${ticket}
      put maintenance free
