# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-lost-etcd-data
steps:
  - node:
      name: controlplane
      command:
        - |
          cp /root/etcd.yaml /etc/kubernetes/manifests/
          sleep 40
          latest=$(for file in ${folder}/*; do echo $(etcdutl snapshot status $file -w json | jq .revision) $file; done | sort -n | tail -n 1 | cut -d ' ' -f 2)
          etcdutl snapshot restore $latest --data-dir /var/lib/etcd-restored
          sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-restored#' /etc/kubernetes/manifests/etcd.yaml
