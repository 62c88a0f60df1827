# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
# Kills the leader instead of freezing it. A restarted process knows that it is not the leader.
steps:
  - fault: {id: frozen, kill: controllerManager/leader}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - fastForward: 20s
  - heal: frozen
  - scale: {kind: Deployment, name: web, replicas: 4}
  - fastForward: 15s
answers:
  seconds:
    cel: "(timestamp(sets[0].metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()"
    objects: {web: {kind: Deployment, name: web}, sets: {kind: ReplicaSet, labelSelector: app=web}}
  refused: 409
expect: {fails: [race/taken-over, race/created, your-turn/leaders]}
