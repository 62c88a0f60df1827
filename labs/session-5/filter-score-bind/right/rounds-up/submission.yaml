# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Requests a whole worker for video, deletes the web pod while worker1 is cordoned, and runs three replicas.
steps:
  - {task: predict, scale: {kind: Deployment, name: web, replicas: 1}}
  - {task: repair, kubectl: set resources deployment video --requests=cpu=4}
  - wait: 5s
  - kubectl: cordon worker1
  - kubectl: delete pods -l app=web
  - kubectl: uncordon worker1
  - wait: 5s
  - scale: {kind: Deployment, name: web, replicas: 3}
  - wait: 5s
  - {task: your-turn, kubectl: -n shop set resources deployment sessions --requests=cpu=0.3}
  - kubectl: -n shop set resources deployment reviews --requests=memory=0.5Gi
answers: {filtered: node/worker3, worker1: 50%, worker2: 25%}
