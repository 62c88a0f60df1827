# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Sets all requests to the usage.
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
    kubectl: -n shop set resources deployment catalog --requests=cpu=1300m,memory=2600Mi
  - kubectl: -n shop set resources deployment reviews --requests=cpu=1,memory=500Mi
  - kubectl: -n shop set resources deployment sessions --requests=cpu=250m,memory=2000Mi
answers: {filtered: worker3, worker1: 50, worker2: 25}
