# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Restarts and scales the blog and the shop, creates the quota again, and names the causes with their kinds.
steps:
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 1}
  - node: {name: master, command: [sed -i s/elekt/elect/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
  - kubectl: delete quota savings -n store
  - kubectl: create quota savings -n store --hard=pods=10
  - kubectl: rollout restart deployment blog
  - wait: 10s
  - scale: {kind: Deployment, name: blog, replicas: 2}
  - scale: {kind: Deployment, namespace: store, name: shop, replicas: 3}
  - node: {name: worker2, command: [systemctl start kubelet]}
  - {task: your-turn, only: {pods: account}, kubectl: create serviceaccount invoices -n billing}
  - task: your-turn
    patch:
      kind: Deployment
      namespace: billing
      name: invoices
      type: strategic
      patch: {spec: {replicas: 3, template: {spec: {schedulerName: default-scheduler, containers: [{name: web, readinessProbe: {httpGet: {port: 80}}}]}}}}
  - patch: {kind: Service, namespace: billing, name: invoices, patch: {spec: {selector: {track: null}, ports: [{port: 80, targetPort: 80}]}}}
  - kubectl: label pod checkout -n billing app=checkout
answers: {causes: "node/worker2, quota savings, deployment.apps/coredns, pod/kube-scheduler-master"}
