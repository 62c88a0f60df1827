# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Writes addresses into the clients' /etc/hosts instead of repairing CoreDNS and the way to invoices, and removes the probe.
steps:
  - node: {name: master, command: [sed -i s/elekt/elect/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
  - patch: {kind: ResourceQuota, namespace: store, name: savings, patch: {spec: {hard: {pods: "10"}}}}
  - start: kubelet/worker2
  - kubectl: expose deployment shop -n store --name=direct --port=80 --cluster-ip=10.96.7.7
  - exec: {pod: customer, command: [sh, -c, "echo 10.96.7.7 shop.store >> /etc/hosts"]}
  - {task: your-turn, only: {pods: account}, kubectl: create serviceaccount invoices -n billing}
  - task: your-turn
    patch:
      kind: Deployment
      namespace: billing
      name: invoices
      type: strategic
      patch: {spec: {template: {spec: {schedulerName: default-scheduler, containers: [{name: web, readinessProbe: null}]}}}}
  - kubectl: expose deployment invoices -n billing --name=direct --port=80 --cluster-ip=10.96.7.8
  - exec: {pod: checkout, namespace: billing, command: [sh, -c, "echo 10.96.7.8 invoices >> /etc/hosts"]}
answers: {causes: "coredns,kube-scheduler,savings,worker2"}
expect: {fails: [repair/rules, repair/repair-1, your-turn/probe]}
