# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
# Uses labels of its own, scales too late and tries again, and restarts web.
steps:
  - fault: {id: frozen, pause: controllerManager/leader}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: nginx}}
          template:
            metadata: {labels: {app: nginx}}
            spec: {containers: [{name: nginx, image: "nginx:1.27"}]}
  - fastForward: 20s
  - heal: frozen
  - fastForward: 15s
  - scale: {kind: Deployment, name: web, replicas: 4}
  - fault: {id: again, pause: controllerManager/leader}
  - fastForward: 20s
  - heal: again
  - scale: {kind: Deployment, name: web, replicas: 12}
  - fastForward: 15s
  - kubectl: rollout restart deployment web
  - fastForward: 20s
  - {task: your-turn, kubectl: delete validatingadmissionpolicy migration --ignore-not-found}
  - kubectl: delete pod migration -n kube-system --ignore-not-found
  - kubectl: delete lease ${lease} -n kube-system
  - fastForward: 10s
answers:
  seconds:
    cel: "sets.map(s, (timestamp(s.metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()).min()"
    objects: {web: {kind: Deployment, name: web}, sets: {kind: ReplicaSet}}
  refused: 409
