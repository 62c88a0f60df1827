# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Changes only the template of video, whose pod keeps the old request.
steps:
  - {task: predict, scale: {kind: Deployment, name: web, replicas: 1}}
  - {task: repair, kubectl: rollout pause deployment video}
  - kubectl: set resources deployment video --requests=cpu=3900m
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {nodeSelector: {kubernetes.io/hostname: worker2}}}}}}
answers: {filtered: worker3, worker1: 50, worker2: 25}
expect: {fails: [repair/quiet-worker, your-turn/all-run]}
