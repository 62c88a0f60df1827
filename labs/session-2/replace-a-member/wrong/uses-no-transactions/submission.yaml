# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: replace-a-member
# Believes that separate writes are as good as a transaction, and then deletes them to start again.
steps:
  - etcdctl: put maintenance etcd3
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
  - etcdctl: put last-repair ticket-${ticket}
  - etcdctl: put maintenance free
  - etcdctl: del last-repair
  - etcdctl: del maintenance
  - etcdctl: |
      txn

      put last-repair ticket-${ticket}
      put maintenance free
expect: {fails: [claim/refused, claim/respected, your-turn/copy-kept]}
