# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: inside-the-store
# Grants Jane the permission as an administrator, without using etcd.
steps:
  - {task: read, etcdctl: get /registry/secrets/default/db}
  - task: write
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: jane}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: secret-reader}
        subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: jane}]
answers: {node-key: /registry/minions/worker1, password: blue-whale-42}
expect: {fails: [write/stored, your-turn/key]}
