# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-etcd-snapshots
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /etc/kubernetes/pki/etcd
          etcdctl --cacert=ca.crt --cert=healthcheck-client.crt --key=healthcheck-client.key --endpoints=https://10.0.0.1:2379 snapshot save /var/backups/etcd/${new}.db
          mkdir /root/stopped
          mv /etc/kubernetes/manifests/*.yaml /root/stopped/
          sleep 40
          mv /var/lib/etcd /var/lib/etcd-damaged
          etcdutl snapshot restore /var/backups/etcd/${old}.db --data-dir /var/lib/etcd
          mv /root/stopped/*.yaml /etc/kubernetes/manifests/
