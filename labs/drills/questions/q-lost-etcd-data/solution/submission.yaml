# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-lost-etcd-data
steps:
  - node:
      name: controlplane
      command:
        - |
          for file in ${folder}/*; do etcdutl snapshot status $file --write-out=table; done
          etcdutl snapshot restore ${folder}/copy-$((${shift} + 1)).db --data-dir /var/lib/etcd
          mv /root/etcd.yaml /etc/kubernetes/manifests/
