# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: replace-a-member
# Sends nothing during the upgrade, because this comparison would overwrite the colleague's claim.
steps:
  - etcdctl: put maintenance upgrade
  - etcdctl: put maintenance free
  - etcdctl: &claim |
      txn
      value("maintenance") != "etcd3"

      put maintenance etcd3
  - etcdctl: *claim
answers: {}
expect: {fails: [claim/refused, replace/promoted, your-turn/healthy]}
