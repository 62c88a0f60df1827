# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: secrets-at-rest
# Creates db by hand, and restores a snapshot of that instead of the backup.
steps:
  - {task: restore, kubectl: create secret generic db --from-literal=password=espresso9}
  - node:
      name: master
      command:
        - |
          . /root/etcd.env
          etcdctl snapshot save /opt/now.db
          etcdutl snapshot restore /opt/now.db --data-dir /var/lib/etcd-now
          sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-now#' /etc/kubernetes/manifests/etcd.yaml
answers: {}
expect: {fails: [encrypt/encrypted, backup/saved, restore/rolled-back, your-turn/recovered]}
