# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: inside-the-store
# Lists only keys, and lets kubectl name the user. Later gives the permission of support to everybody.
steps:
  - {task: read, etcdctl: get /registry/secrets --prefix --keys-only}
  - task: write
    etcdctl: >-
      put /registry/rolebindings/default/jane
      '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding",
      "metadata":{"name":"jane","namespace":"default"},
      "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"Group","name":"jane"}],
      "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"Role","name":"secret-reader"}}'
  - patch: {kind: RoleBinding, name: jane, patch: {subjects: [{kind: User, name: jane}]}}
  - {task: your-turn, kubectl: "delete clusterrolebinding system:metrics-${suffix} --ignore-not-found"}
  - {only: {backdoor: rule}, answer: {id: forged-key, value: "/registry/roles/billing/support-${suffix}"}}
  - {only: {backdoor: subject}, answer: {id: forged-key, value: "/registry/rolebindings/billing/payments-${suffix}"}}
  - {only: {backdoor: binding}, answer: {id: forged-key, value: "/registry/clusterrolebindings/system:metrics-${suffix}"}}
  - kubectl: -n billing delete rolebindings --all
  - kubectl: -n billing create role settings --verb=get --resource=configmaps
  - kubectl: -n billing create rolebinding settings --role=settings --group=system:authenticated
  - kubectl: -n billing create rolebinding bank --role=payments-${suffix} --user=payments
answers: {node-key: /registry/minions/worker1, password: blue-whale-42}
expect: {fails: [read/fetched, write/stored, your-turn/no-more]}
