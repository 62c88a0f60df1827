# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: inside-the-store
# Adds Jane to Mary's binding through the API, and later deletes the Secret and cluster-admin.
steps:
  - {task: read, etcdctl: get /registry/secrets/default/db}
  - {task: write, patch: {kind: RoleBinding, name: mary, patch: {subjects: [{kind: User, name: mary}, {kind: User, name: jane}]}}}
  - {task: your-turn, kubectl: -n billing delete rolebindings --all}
  - kubectl: -n billing delete secret bank
  - kubectl: delete clusterrole cluster-admin
answers: {node-key: /registry/minions/worker1, password: blue-whale-42}
expect: {fails: [write/stored, your-turn/key, your-turn/may-change]}
