# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
# Removes the holder or the Lease, but not the cause. A new leader does not last.
steps:
  - fault: {id: frozen, pause: controllerManager/leader}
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
  - task: your-turn
    only: {cause: duration}
    patch: {kind: Lease, namespace: kube-system, name: "${lease}", patch: {spec: {holderIdentity: nobody}}}
  - {task: your-turn, only: {cause: [renewer, freeze]}, kubectl: delete lease kube-controller-manager kube-scheduler -n kube-system}
  - fastForward: 5s
answers:
  seconds:
    cel: "(timestamp(sets[0].metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()"
    objects: {web: {kind: Deployment, name: web}, sets: {kind: ReplicaSet, labelSelector: app=web}}
  refused: 409
expect: {fails: [your-turn/leaders]}
