# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Completes the update, but leaves a pod of the old version running.
steps:
  - task: your-turn
    kubectl: run spare -n store --image=api:v1
  - wait: 10s
  - kubectl: patch deployment api -n store -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}'
  - only: {release: v2}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"path":"/readyz"}}}]}}}}'
  - only: {release: v3}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"port":9090}}}]}}}}'
  - only: {release: v4}
    kubectl: set env deployment api -n store TLS_MODE=strict
expect: {fails: [stuck/typo, undo/mistyped, your-turn/updated]}
