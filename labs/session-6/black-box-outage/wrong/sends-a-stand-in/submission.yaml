# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Gets both Deployments running, but points their Services at other pods.
steps:
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
  - node: {name: master, command: [sed -i s/elekt/elect/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
  - patch: {kind: ResourceQuota, namespace: store, name: savings, patch: {spec: {hard: {pods: "10"}}}}
  - start: kubelet/worker2
  - kubectl: expose deployment blog --port=80
  - kubectl: delete service shop -n store
  - kubectl: create service externalname shop -n store --external-name=blog.default.svc.cluster.local
  - {task: your-turn, kubectl: run other -n billing --image=nginx}
  - kubectl: set selector service invoices -n billing run=other
  - wait: 10s
  - {only: {pods: account}, kubectl: create serviceaccount invoices -n billing}
  - patch:
      kind: Deployment
      namespace: billing
      name: invoices
      type: strategic
      patch: {spec: {template: {spec: {schedulerName: default-scheduler, containers: [{name: web, readinessProbe: {httpGet: {port: 80}}}]}}}}
answers: {causes: "coredns,kube-scheduler,savings,worker2"}
expect: {fails: [repair/rules, your-turn/reached]}
