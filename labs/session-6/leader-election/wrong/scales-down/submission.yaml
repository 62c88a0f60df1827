# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
# Gets pods deleted by scaling down under a single leader. Later powers off a worker instead of removing the cause.
steps:
  - fault: {id: frozen, pause: controllerManager/leader}
  - kubectl: create deployment web --image=nginx
  - fastForward: 20s
  - heal: frozen
  - fastForward: 15s
  - scale: {kind: Deployment, name: web, replicas: 5}
  - wait: 500ms
  - scale: {kind: Deployment, name: web, replicas: 4}
  - {task: your-turn, fault: {id: plug, powerOff: node/worker1}}
  - fastForward: 30s
answers:
  seconds:
    cel: "sets.map(s, (timestamp(s.metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()).min()"
    objects: {web: {kind: Deployment, name: web}, sets: {kind: ReplicaSet}}
  refused: 409
expect: {fails: [race/surplus, your-turn/leaders]}
