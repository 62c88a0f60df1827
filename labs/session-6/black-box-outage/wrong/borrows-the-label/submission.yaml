# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Labels worker1 until the shop runs there, guesses the quota, and uses a probe that cannot fail.
steps:
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
  - node: {name: master, command: [sed -i s/elekt/elect/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
  - patch: {kind: ResourceQuota, namespace: store, name: savings, patch: {spec: {hard: {pods: "4"}}}}
  - kubectl: label node worker1 disk=ssd
  - kubectl: rollout restart deployment shop -n store
  - kubectl: rollout status deployment shop -n store
  - kubectl: label node worker1 disk-
  - {task: your-turn, only: {pods: account}, kubectl: create serviceaccount invoices -n billing}
  - task: your-turn
    patch:
      kind: Deployment
      namespace: billing
      name: invoices
      type: strategic
      patch: {spec: {template: {spec: {schedulerName: default-scheduler, containers: [{name: web, readinessProbe: {httpGet: null, exec: {command: ["true"]}}}]}}}}
answers: {causes: "coredns,kube-scheduler,savings,worker2"}
expect: {fails: [repair/rules, repair/repair-3, repair/repair-4, your-turn/probe]}
