# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Deletes every pod of web. Repairs the caches, but swaps one of their pods for an empty one.
steps:
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 7}
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - delete: {kind: Pod, all: true}
  - start: controllerManager
  - task: your-turn
    kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
  - kubectl: rollout undo deployment ${changed} -n caches --to-revision=1
  - kubectl: delete pods -n caches -l app=carts
  - kubectl: run carts -n caches --image=redis:7.2 --labels=app=carts,pod-template-hash=565b6f65c6
  - start: controllerManager
answers: {created: 4, resized: 1}
expect: {fails: [catch-up/spared, your-turn/kept]}
