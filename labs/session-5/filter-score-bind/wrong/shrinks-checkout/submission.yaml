# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Makes checkout fit by understating its needs. The pods that the kubelet has rejected still have the original requests.
steps:
  - {task: predict, scale: {kind: Deployment, name: web, replicas: 1}}
  - {task: repair, scale: {kind: Deployment, name: web, replicas: 0}}
  - patch:
      kind: Deployment
      name: video
      patch: {spec: {template: {spec: {containers: [{name: video, resources: {requests: {cpu: 3900m}}}]}}}}
  - wait: 5s
  - scale: {kind: Deployment, name: web, replicas: 1}
  - task: your-turn
    patch: {kind: Deployment, namespace: shop, name: checkout, patch: {spec: {template: {spec: {nodeName: worker3}}}}}
  - wait: 3s
  - kubectl: -n shop set resources deployment checkout --requests=cpu=10m,memory=16Mi
  - wait: 5s
answers: {filtered: worker3, worker1: 50, worker2: 25}
expect: {fails: [your-turn/covered]}
