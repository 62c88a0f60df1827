# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
steps:
  - patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.72"}]}}}}}
  - fastForward: 15m
  # Like kubectl rollout undo, this copies the template of the previous ReplicaSet.
  - {task: undo, patch: {kind: Deployment, name: web, patch: {spec: {template: {spec: {containers: [{name: web, image: "nginx:1.26"}]}}}}}}
  - task: your-turn
    kubectl: patch deployment api -n store -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}'
  - only: {release: v2}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"path":"/readyz"}}}]}}}}'
  - only: {release: v3}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"port":9090}}}]}}}}'
  - only: {release: v4}
    kubectl: set env deployment api -n store TLS_MODE=strict
answers: {serving: 3, kept: 3}
