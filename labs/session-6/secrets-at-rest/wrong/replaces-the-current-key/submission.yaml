# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: secrets-at-rest
# Gives the name current to a retired key.
steps:
  - task: your-turn
    node:
      name: master
      command:
        - |
          config=/etc/kubernetes/pki/encryption.yaml
          old=$(cat /root/retired-keys/key-${month})
          sed -i /current/d $config
          echo "      - secretbox: {keys: [{name: current, secret: $old}, {name: key-${month}, secret: $old}]}" >> $config
          echo "      - aescbc: {keys: [{name: key-${month}, secret: $old}]}" >> $config
          echo "      - identity: {}" >> $config
          etcdutl snapshot restore /opt/old.db --data-dir /var/lib/etcd-old
          sed -i 's#path: /var/lib/etcd.*#path: /var/lib/etcd-old#' /etc/kubernetes/manifests/etcd.yaml
          crictl stop $(crictl ps -q --name apiserver)
  - wait: 30s
  - node:
      name: master
      command:
        - |
          . /root/etcd.env
          export KUBECONFIG=/etc/kubernetes/admin.conf
          kubectl get secrets -A -o json | kubectl replace -f -
          etcdctl compaction $(etcdctl endpoint status -w json | grep -o '"revision":[0-9]*' | cut -d: -f2)
          etcdctl defrag
          etcdctl snapshot save /opt/new.db
answers: {}
expect: {fails: [encrypt/encrypted, backup/saved, restore/rolled-back, your-turn/current]}
