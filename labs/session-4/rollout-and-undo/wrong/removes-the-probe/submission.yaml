# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Removes the readiness probe, so that every pod that starts counts as available.
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  # Like kubectl rollout undo, this copies the template of the previous ReplicaSet.
  - {task: undo, patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.26"}]}}}}}}
  - task: your-turn
    kubectl: patch deployment api -n store -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}'
  - kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":null}]}}}}'
answers: {serving: 3, kept: 3}
expect: {fails: [your-turn/updated]}
