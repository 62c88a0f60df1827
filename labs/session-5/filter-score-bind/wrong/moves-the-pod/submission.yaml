# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Expects web to leave worker1 on its own once video requests more. It stays, and video is Pending.
steps:
  - {task: predict, scale: {kind: Deployment, name: web, replicas: 1}}
  - task: repair
    patch:
      kind: Deployment
      name: video
      patch: {spec: {template: {spec: {containers: [{name: video, resources: {requests: {cpu: 3900m}}}]}}}}
  - wait: 1m
answers: {filtered: worker3, worker1: 50, worker2: 25}
expect: {fails: [repair/quiet-worker, your-turn/all-run]}
