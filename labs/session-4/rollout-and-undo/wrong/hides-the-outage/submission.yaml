# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Answers without a failed update. Then stops all old pods of api, while other pods keep up the count.
steps:
  - task: your-turn
    kubectl: create deployment filler -n store --image=api:v1 --replicas=3
  - kubectl: run spare-1 -n store --image=api:v1
  - kubectl: run spare-2 -n store --image=api:v1
  - kubectl: run spare-3 -n store --image=api:v1
  - wait: 10s
  - kubectl: patch deployment api -n store -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":4}}}}'
  - only: {release: v2}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"path":"/readyz"}}}]}}}}'
  - only: {release: v3}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"port":9090}}}]}}}}'
  - only: {release: v4}
    kubectl: set env deployment api -n store TLS_MODE=strict
  - wait: 40s
  - kubectl: delete pods spare-1 spare-2 spare-3 -n store
answers: {serving: 3, kept: 3}
expect: {fails: [stuck/typo, undo/mistyped, your-turn/updated]}
