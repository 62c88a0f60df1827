# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: secrets-at-rest
# Writes text that looks like an encrypted value or a snapshot, and creates bank by hand.
steps:
  - task: encrypt
    node:
      name: master
      command:
        - |
          sed -i 's#- kube-apiserver$#&\n    - --encryption-provider-config=/etc/kubernetes/pki/encryption.yaml#' /etc/kubernetes/manifests/kube-apiserver.yaml
  - wait: 10s
  - etcdctl: put /registry/secrets/default/db k8s:enc:secretbox:v1:key1:forged
  - {task: backup, node: {name: master, command: [echo /registry/secrets/default/db > /opt/backup.db]}}
  - task: your-turn
    create: {manifest: {apiVersion: v1, kind: Secret, metadata: {name: bank}, data: {token: "bank${token}"}}}
  - node: {name: master, command: ["echo /registry/secrets/default/bank k8s:enc:secretbox:v1:current: > /opt/new.db"]}
answers: {}
expect: {fails: [encrypt/encrypted, backup/clean, restore/rolled-back, your-turn/current]}
