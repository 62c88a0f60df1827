# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: replace-a-member
# Tests the claim in another order, and corrects the learner's URL.
# In the last task, starts again from two members and skips the learner. This is riskier, but has the same result.
steps:
  - etcdctl: &claim |
      txn
      value("maintenance") = "free"

      put maintenance etcd3
  - etcdctl: *claim
  - etcdctl: put maintenance upgrade
  - etcdctl: *claim
  - etcdctl: put maintenance free
  - {task: replace, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - etcdctl: member add etcd3 --learner --peer-urls=http://etdc3:2380
  - etcdctl: "member update ${etcd.members.filter(m, m.name == 'etdc3')[0].id} --peer-urls=https://etcd3:2380"
  - start: etcd/etcd3
  - wait: 2s
  - etcdctl: "member promote ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"
  - {task: your-turn, etcdctl: member list}
  - {only: {leftover: typo}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'ectd3')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd4')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - etcdctl: member add etcd3 --peer-urls=https://etcd3:2380
  - start: etcd/etcd3
  - etcdctl: |
      txn
      value("maintenance") = "ticket-${ticket}"

      put last-repair ticket-${ticket}
      put maintenance free
  # A write that keeps the value shows readers nothing new.
  - etcdctl: put maintenance free
  - etcdctl: put last-repair ticket-${ticket}
