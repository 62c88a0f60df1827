# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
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
    only: {short: [cores, both]}
    kubectl: -n shop set resources deployment sessions --requests=cpu=300m
  - task: your-turn
    only: {short: [bytes, both]}
    kubectl: -n shop set resources deployment reviews --requests=memory=600Mi
answers: {filtered: worker3, worker1: 50, worker2: 25}
