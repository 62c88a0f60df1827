# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: secrets-at-rest
# Compacts etcd early, adds the old provider before the restore, changes --data-dir instead of the volume, and recreates the Secrets instead of updating them.
steps:
  - task: encrypt
    node:
      name: master
      command:
        - |
          sed -i 's#- kube-apiserver$#&\n    - --encryption-provider-config=/etc/kubernetes/pki/encryption.yaml#' /etc/kubernetes/manifests/kube-apiserver.yaml
  - wait: 10s
  - node:
      name: master
      command:
        - |
          export KUBECONFIG=/etc/kubernetes/admin.conf
          kubectl get secrets -A -o json | kubectl replace -f -
  - node:
      name: master
      command:
        - |
          . /root/etcd.env
          etcdctl compaction $(etcdctl endpoint status -w json | grep -o '"revision":[0-9]*' | cut -d: -f2)
          etcdctl defrag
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
    only: {provider: identity}
    node:
      name: master
      command:
        - |
          echo '      - identity: {}' >> /etc/kubernetes/pki/encryption.yaml
  - task: your-turn
    only: {provider: [aescbc, secretbox]}
    node:
      name: master
      command:
        - |
          echo "      - ${provider}: {keys: [{name: key-${month}, secret: $(cat /root/retired-keys/key-${month})}]}" >> /etc/kubernetes/pki/encryption.yaml
  - node:
      name: master
      command:
        - |
          crictl stop $(crictl ps -q --name apiserver)
  - wait: 20s
  - node:
      name: master
      command:
        - |
          etcdutl snapshot restore /opt/old.db --data-dir /var/lib/etcd-backup/old
          sed -i 's#--data-dir=.*#--data-dir=/var/lib/etcd/old#' /etc/kubernetes/manifests/etcd.yaml
  - wait: 20s
  - node:
      name: master
      command:
        - |
          export KUBECONFIG=/etc/kubernetes/admin.conf
          kubectl get secrets -A -o json | kubectl replace --force -f -
  - node:
      name: master
      command:
        - |
          . /root/etcd.env
          etcdctl compaction $(etcdctl endpoint status -w json | grep -o '"revision":[0-9]*' | cut -d: -f2)
          etcdctl defrag
  - node:
      name: master
      command:
        - |
          . /root/etcd.env
          etcdctl snapshot save /opt/new.db
answers: {}
