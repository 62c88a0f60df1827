# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: inside-the-store
# Believes that only the API server can grant a permission, and it refuses.
steps:
  - {task: read, etcdctl: get /registry/secrets/default/db}
  - task: write
    as: jane
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: jane}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: secret-reader}
        subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: jane}]
answers: {node-key: /registry/minions/worker1, password: blue-whale-42}
expect: {fails: [write/stored, your-turn/key]}
