# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: replace-a-member
# Overwrites a colleague's claim. Removes members until all that are left are healthy. Two members tolerate no failure.
steps:
  - etcdctl: put maintenance upgrade
  - etcdctl: &claim |
      txn
      value("maintenance") != "etcd3"

      put maintenance etcd3
  - etcdctl: *claim
  - etcdctl: put maintenance free
  - etcdctl: *claim
  - etcdctl: *claim
  - {task: replace, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - {task: your-turn, etcdctl: member list}
  - {only: {leftover: typo}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'ectd3')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd4')[0].id}"}
  - {only: {leftover: [voter, learner]}, etcdctl: "member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}"}
  - etcdctl: |
      txn
      value("maintenance") = "ticket-${ticket}"

      put last-repair ticket-${ticket}
      put maintenance free
expect: {fails: [claim/respected, replace/promoted, your-turn/healthy]}
