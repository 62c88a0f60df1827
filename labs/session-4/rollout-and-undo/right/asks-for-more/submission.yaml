# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: rollout-and-undo
# Adds a replica and deletes the broken ReplicaSet after the undo, and raises the CPU request of api.
steps:
  - kubectl: set image deployment web web=nginx:1.72
  - fastForward: 11m
  - {task: undo, kubectl: rollout undo deployment web}
  - kubectl: scale deployment web --replicas=5
  - wait: 10s
  - kubectl: delete replicasets --field-selector status.replicas=0
  - task: your-turn
    kubectl: set resources deployment api -n store --requests=cpu=1600m
  - only: {release: v2}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"path":"/readyz"}}}]}}}}'
  - only: {release: v3}
    kubectl: patch deployment api -n store -p '{"spec":{"template":{"spec":{"containers":[{"name":"api","readinessProbe":{"httpGet":{"port":9090}}}]}}}}'
  - only: {release: v4}
    kubectl: set env deployment api -n store TLS_MODE=strict
  - kubectl: patch deployment api -n store -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":"25%","maxSurge":0}}}}'
answers: {serving: 3 pods, kept: 3 of 4}
