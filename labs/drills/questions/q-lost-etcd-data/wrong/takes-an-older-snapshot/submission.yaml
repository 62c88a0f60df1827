# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-lost-etcd-data
steps:
  - node:
      name: controlplane
      command:
        - |
          etcdutl snapshot restore ${folder}/copy-$(((${shift} + 1) % 3 + 1)).db --data-dir /var/lib/etcd
          mv /root/etcd.yaml /etc/kubernetes/manifests/
expect: {fails: [question/latest]}
