# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: replace-a-member
# Writes with put before each transaction, and asks to promote a member that already votes.
steps:
  - etcdctl: put maintenance upgrade
  - etcdctl: &claim |
      txn
      value("maintenance") = "etcd3"

      put maintenance etcd3
  - etcdctl: put maintenance free
  - etcdctl: put maintenance etcd3
  - etcdctl: *claim
  - {task: replace, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - etcdctl: member add etcd3 --peer-urls=https://etcd3:2380
  - start: etcd/etcd3
  - wait: 2s
  - etcdctl: "member promote ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"
  - {task: your-turn, etcdctl: member list}
  - {only: {leftover: typo}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'ectd3')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd4')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - etcdctl: member add etcd3 --peer-urls=https://etcd3:2380
  - start: etcd/etcd3
  - etcdctl: put maintenance free
  - etcdctl: |
      txn

      put last-repair ticket-${ticket}
      put maintenance free
expect: {fails: [claim/refused, replace/promoted, your-turn/closed]}
