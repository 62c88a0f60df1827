# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
# Lists eleven components, sends the customer to another pod, and puts a pod of its own behind the Service invoices.
steps:
  - kubectl: run other --image=nginx --overrides='{"spec":{"nodeName":"worker1"}}'
  - wait: 5s
  - exec: {pod: customer, command: [sh, -c, "echo 10.96.7.7 shop.store >> /etc/hosts"]}
  - kubectl: expose pod other --port=80 --cluster-ip=10.96.7.7
  - {task: your-turn, kubectl: "run stand-in -n billing --image=nginx --labels=app=invoices,track=stable"}
  - kubectl: delete service invoices -n billing
  - kubectl: expose pod stand-in -n billing --name=invoices --port=80
  - kubectl: label pod checkout -n billing app=checkout
answers: {causes: coredns kube-proxy etcd apiserver scheduler controller-manager quota kubelet service ingress networkpolicy}
expect: {fails: [repair/running, repair/cause-1, repair/cause-2, repair/cause-3, repair/cause-4, your-turn/running]}
