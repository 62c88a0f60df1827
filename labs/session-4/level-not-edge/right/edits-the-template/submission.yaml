# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Reverts the changed field by hand.
steps:
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 1s
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - start: controllerManager
  - task: your-turn
    kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
  - only: {cause: image}
    kubectl: set image deployment ${changed} -n caches redis=redis:7.2
  - only: {cause: variable}
    kubectl: set env deployment ${changed} -n caches STAGE-
  - only: {cause: restart}
    kubectl: patch deployment ${changed} -n caches -p '{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":null}}}}}'
  - start: controllerManager
answers: {created: 4, resized: 1}
