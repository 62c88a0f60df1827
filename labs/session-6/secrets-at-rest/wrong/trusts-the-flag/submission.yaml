# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: secrets-at-rest
# Believes that the flag encrypts existing Secrets, and that a snapshot is all that a restore needs.
steps:
  - task: encrypt
    node:
      name: master
      command:
        - |
          sed -i 's#- kube-apiserver$#&\n    - --encryption-provider-config=/etc/kubernetes/pki/encryption.yaml#' /etc/kubernetes/manifests/kube-apiserver.yaml
  - wait: 10s
  - task: backup
    node:
      name: master
      command:
        - |
          . /root/etcd.env
          etcdctl snapshot save /opt/backup.db
  - task: restore
    node:
      name: master
      command:
        - |
          etcdutl snapshot restore /opt/backup.db --data-dir /var/lib/etcd-backup
          sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-backup#' /etc/kubernetes/manifests/etcd.yaml
  - task: your-turn
    node:
      name: master
      command:
        - |
          etcdutl snapshot restore /opt/old.db --data-dir /var/lib/etcd-old
          sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-old#' /etc/kubernetes/manifests/etcd.yaml
answers: {}
expect: {fails: [encrypt/encrypted, backup/saved, your-turn/recovered]}
