# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: secrets-at-rest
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
  - task: backup
    node:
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
          etcdctl snapshot save /opt/backup.db
  - task: restore
    node:
      name: master
      command:
        - |
          etcdutl snapshot restore /opt/audit.db --data-dir /var/lib/etcd-backup
          sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-backup#' /etc/kubernetes/manifests/etcd.yaml
  - task: your-turn
    node:
      name: master
      command:
        - |
          etcdutl snapshot restore /opt/old.db --data-dir /var/lib/etcd-old
          sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-old#' /etc/kubernetes/manifests/etcd.yaml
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
          export KUBECONFIG=/etc/kubernetes/admin.conf
          kubectl get secrets -A -o json | kubectl replace -f -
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
equivalent:
  - mutants: [encrypt/readable]
    because:
      en: The check encrypted, which this one waits for, also reads the password and fails first.
      ko: 선행 검사인 encrypted도 비밀번호를 읽으므로 그 검사가 먼저 실패합니다.
