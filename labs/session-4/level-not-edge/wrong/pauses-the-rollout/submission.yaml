# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
# Pauses the Deployment. Whoever resumes it will lose the data.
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
  - kubectl: rollout pause deployment ${changed} -n caches
  - start: controllerManager
answers: {created: 4, resized: 1}
expect: {fails: [your-turn/settled]}
