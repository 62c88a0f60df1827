# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: filter-score-bind
# Uses the numbers from kubectl top, according to which worker1 is full and worker2 is nearly empty.
steps:
  - {task: predict, scale: {kind: Deployment, name: web, replicas: 1}}
  - {task: repair, scale: {kind: Deployment, name: web, replicas: 0}}
  - scale: {kind: Deployment, name: web, replicas: 1}
answers: {filtered: worker1, worker1: 0, worker2: 85}
expect: {fails: [predict/filtered, predict/worker1, predict/worker2, repair/honest, your-turn/all-run]}
