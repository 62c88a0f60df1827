# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-etcd-snapshots
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /etc/kubernetes/pki/etcd
          etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /var/backups/etcd/${new}.db
          etcdutl snapshot restore /var/backups/etcd/${old}.db --data-dir /var/lib/etcd-restored
          sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-restored#' /etc/kubernetes/manifests/etcd.yaml
