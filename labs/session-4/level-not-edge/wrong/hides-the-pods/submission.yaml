# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Deletes the pods of web too late. Takes the old pods out of their Deployments, so that the update cannot delete them.
steps:
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 1s
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - start: controllerManager
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - task: your-turn
    kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
  - kubectl: label pods --all -n caches app-
  - start: controllerManager
answers: {created: 4, resized: 1}
expect: {fails: [catch-up/removed, your-turn/settled]}
