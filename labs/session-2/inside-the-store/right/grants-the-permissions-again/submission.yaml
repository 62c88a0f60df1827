# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: inside-the-store
# Forgets --as jane, and takes that back. Later deletes the bindings, and grants the intended permissions again.
steps:
  - {task: read, as: jane, request: {method: GET, path: /api/v1/namespaces/default/secrets/db}}
  - etcdctl: get /registry/secrets/default/db
  - {task: write, kubectl: create rolebinding jane --role=secret-reader --user=jane}
  - kubectl: delete rolebinding jane
  - etcdctl: >-
      put /registry/rolebindings/default/jane
      '{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"RoleBinding",
      "metadata":{"name":"jane","namespace":"default"},
      "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"jane"}],
      "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"Role","name":"secret-reader"}}'
  - {as: jane, request: {method: GET, path: /api/v1/namespaces/default/secrets/db}}
  - {task: your-turn, etcdctl: get /registry/ --prefix --keys-only --sort-by=MODIFY --order=DESCEND --limit=10}
  - {only: {backdoor: rule}, answer: {id: forged-key, value: "/registry/roles/billing/support-${suffix}"}}
  - {only: {backdoor: subject}, answer: {id: forged-key, value: "/registry/rolebindings/billing/payments-${suffix}"}}
  - {only: {backdoor: binding}, answer: {id: forged-key, value: "/registry/clusterrolebindings/system:metrics-${suffix}"}}
  - etcdctl: del /registry/clusterrolebindings/system:metrics-${suffix}
  - kubectl: -n billing delete rolebindings --all
  - kubectl: -n billing create role settings --verb=get,list --resource=configmaps
  - kubectl: -n billing create rolebinding settings --role=settings --user=support
  - kubectl: -n billing create rolebinding bank --role=payments-${suffix} --user=payments
  - kubectl: delete rolebinding jane
  - wait: 1s
answers: {node-key: /registry/minions/worker1, password: blue-whale-42}
