# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Scales once before it stops the controller manager, takes that back, and later runs a pod of its own next to the caches.
steps:
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 5s
  - scale: {kind: Deployment, name: web, replicas: 3}
  - wait: 5s
  - stop: controllerManager
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - scale: {kind: Deployment, name: web, replicas: 7}
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - start: controllerManager
  - task: your-turn
    kubectl: create deployment debug -n caches --image=nginx
  - kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
  - kubectl: rollout undo deployment ${changed} -n caches --to-revision=1
  - start: controllerManager
answers: {created: 4, resized: 3}
