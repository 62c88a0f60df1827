# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: inside-the-store
# Mistakes base64 for encryption, and guesses the node's key from the name of its kind.
steps:
  - {task: read, etcdctl: get /registry/secrets/default/db}
  - task: write
    etcdctl: >-
      put /registry/rolebindings/default/jane
      '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding",
      "metadata":{"name":"jane","namespace":"default"},
      "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"jane"}],
      "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"Role","name":"secret-reader"}}'
answers: {node-key: /registry/nodes/worker1, password: Ymx1ZS13aGFsZS00Mg==}
expect: {fails: [read/node-key, read/password, your-turn/key]}
